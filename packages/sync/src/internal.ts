/** What the other packages need of this one beyond its public API. It is not published. */
export { missingStepsValue } from './ports/own-values.ts'
export { parseRetryAfter } from './retry-after.ts'
