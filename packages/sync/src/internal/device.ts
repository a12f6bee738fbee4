/**
 * Internal exports needed to display a stored document. A page may load the session code later, so it must not import
 * the whole index (see "Code that loads on demand" in docs/architecture.md).
 */
export { StoreError } from '../errors.ts'
export { boundValue } from '../ports/own-values.ts'
export { blocksOf, readConsistently, readContent, readLog } from '../ports/read-document.ts'
export { textBytesMax } from '../session/wire/limits.ts'
export { everythingAllowed, includesRole } from '../session/wire/roles.ts'
