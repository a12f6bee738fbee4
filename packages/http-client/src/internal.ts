/** What the other packages need of this one beyond its public API. It is not published. */
export { facadeOf, unproxied } from './facade.ts'
