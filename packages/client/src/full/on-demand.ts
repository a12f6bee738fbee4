/** The requests and the recovery of `@joinery/client`, which load when they are first used. */
import type { ClientFeature } from '../client/parts.ts'
import { recoveryWith } from '../recovery/recovery.ts'
import { loadLater } from './load-later.ts'
import type * as Requests from './requests.ts'

const requests = () => loadLater(() => import('./requests.ts'))

export const deleteDocument: typeof Requests.deleteDocument = async (...args) =>
  (await requests()).deleteDocument(...args)

export const migrateDocument: typeof Requests.migrateDocument = async (...args) =>
  (await requests()).migrateDocument(...args)

export const readHistory: typeof Requests.readHistory = async (...args) => (await requests()).readHistory(...args)

export const send: typeof Requests.send = async (...args) => (await requests()).send(...args)

export const recovery: ClientFeature = /* @__PURE__ */ recoveryWith(() =>
  loadLater(() => import('../recovery/settle.ts')),
)
