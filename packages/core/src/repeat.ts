/** Makes edits again on a document that lacks earlier ones. Pages load this on demand. */
export { type Difference, RepeatedEdits, type RepeatOptions } from './repeat/edits.ts'
export { stepsIn } from './repeat/steps.ts'
