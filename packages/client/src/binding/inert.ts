/** A placeholder document for server-side rendering: empty, not ready and not connected. */

import type { FieldSpecs, Schema } from '@joinery/core'
import { BareDoc } from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import type { ClientStatus } from '../client/types.ts'
import { drawActor } from '../common/host.ts'
import type { DocPresence, TypedPresence } from '../document/presence-types.ts'
import type { DocStatus, OpenDoc } from '../document/types.ts'
import { never, nothing } from './no-ops.ts'

const docs = new WeakMap<object, unknown>()

/** Returns the placeholder document for a schema, cached per schema. */
export function inertDoc<S extends FieldSpecs>(schema: Schema<S>): OpenDoc<S> {
  const doc = (docs.get(schema) as OpenDoc<S> | undefined) ?? makeInert(schema)
  docs.set(schema, doc)
  return doc
}

/** Returns whether `doc` is a placeholder. Only placeholders have an empty id. */
export const isInert = (doc: { readonly id: string }): boolean => doc.id === ''

/** Never settles, because a placeholder never becomes ready. */
const endless = new Promise<void>(nothing)
const lastError = undefined

const status: DocStatus = {
  connection: 'offline',
  pending: 0,
  durable: 0,
  refused: 0,
  known: false,
  storedAtMs: undefined,
  lastError,
}

export const INERT_CLIENT_STATUS: ClientStatus = {
  online: false,
  pending: 0,
  lastError,
  storage: { durable: true, warning: lastError },
}

const presence: DocPresence = {
  set: nothing,
  update: nothing,
  state: undefined,
  others: new Map(),
  subscribe: never,
  as: <P>() => presence as unknown as TypedPresence<P>,
}

function refuse(): never {
  throw new ClientError('CLIENT_NOT_READY', 'not available during server rendering')
}

function makeInert<S extends FieldSpecs>(schema: Schema<S>): OpenDoc<S> {
  const { root } = new BareDoc<S>({ schema, actor: drawActor('server', Date.now), incarnation: 'inert' })
  return {
    id: '',
    ready: endless,
    loaded: endless,
    isReady: false,
    root,
    change: refuse,
    toJSON: refuse,
    snapshot: refuse,
    subscribe: never,
    select: never,
    status,
    onStatus: never,
    history: refuse,
    saved: refuse,
    durable: refuse,
    refused: { list: [], retry: refuse, discard: refuse, export: refuse },
    presence,
    access: { role: 'none', reason: '', mayWrite: () => false, subscribe: never },
    undo: {
      canUndo: false,
      canRedo: false,
      undo: refuse,
      redo: refuse,
      stopGrouping: nothing,
      group: refuse,
      beginStep: nothing,
      endStep: nothing,
    },
    close: refuse,
  }
}
