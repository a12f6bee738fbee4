/** The requests of `@joinery/client`, which load when they are first used. */
import { toBase64 } from '@joinery/core/base64'
import type { migrateDocument as migrate } from '@joinery/http-client/document-requests'
import { loadLater } from './load-later.ts'
import type * as Requests from './requests.ts'

export const requests = (): Promise<typeof Requests> => loadLater(() => import('./requests.ts'))

export const deleteDocument: typeof Requests.deleteDocument = async (...args) =>
  (await requests()).deleteDocument(...args)

export const migrateDocument: typeof migrate = async (id, change, options) =>
  (await requests()).sendMigration(id, toBase64(change), options)

export const readHistory: typeof Requests.readHistory = async (...args) => (await requests()).readHistory(...args)

export const send: typeof Requests.send = async (...args) => (await requests()).send(...args)
