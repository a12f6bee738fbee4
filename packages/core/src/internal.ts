/** What the other packages need of this one beyond its public API. It is not published. */
export { childOf, idRunsOf, isUnwritten, tagOf, textPathOf } from './engine-access.ts'
export { hiddenValues } from './hidden-values.ts'
