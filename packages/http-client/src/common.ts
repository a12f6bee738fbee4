/** Exports shared with the live document SDK (`@joinery/client`). */
export {
  ClientError,
  type ClientErrorCode,
  clientErrorTable,
  isReadOnly,
  type Problem,
  quotaError,
  refuse,
  refuseReadOnly,
} from './errors.ts'
export { type Fetch, type FetchAnswer, type Host, systemFetch, systemHost } from './host.ts'
export { checkNames } from './names.ts'
