/** What the other packages need of this one beyond its public API. It is not published. */
export { mapErrors } from './ops/apply-operation.ts'
export { openPath, type PathTypes, putFields, resetField } from './ops/document-operations.ts'
export { array, count, kindOf, member, onlyMembers, operation, text } from './ops/operation.ts'
export { idsOf } from './ops/sequence-operations.ts'
export { arrangeTree, fieldsIn } from './ops/tree-operations.ts'
export { companionPrefix, companionTenant, isCompanionTenant, ownerOf } from './ports/companions.ts'
export { missingStepsValue } from './ports/own-values.ts'
export { parseRetryAfter } from './retry-after.ts'
