/**
 * Seeds that may change between releases of an application.
 * @module
 */
export { defineSeed } from './reseed/define.ts'
