/** Reapplies edits to a document that lacks some of the preceding edits. */
export { type Difference, RepeatedEdits, type RepeatOptions } from './repeat/edits.ts'
export { stepsIn } from './repeat/steps.ts'
