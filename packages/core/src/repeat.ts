/** Reapplies edits to a document from which earlier edits are missing. Loaded on demand in browsers. */
export { type Difference, RepeatedEdits, type RepeatOptions } from './repeat/edits.ts'
export { stepsIn } from './repeat/steps.ts'
