/** Internal exports for `joinery import`. This entry point is not published. */
export { automergeSource } from './automerge/open.ts'
export { advance, IMPORT_REPLICA, type ImportState } from './replica.ts'
export { extendShapes, type Shape, schemaCodeOf, shapesOf } from './schema.ts'
export type { Content, OpenSource, Roots } from './source.ts'
export { rootTypes } from './value.ts'
export { verify } from './verify.ts'
export { yjsSource } from './yjs/open.ts'
