/** Actors for documents without sockets, and the writes of requests applied to such a document. */
import { actorId, type Doc, HybridClock, replicaId } from '@joinery/core'
import { entryOf } from '../../src/api/entries.ts'
import { contextOf } from '../../src/content/entries.ts'
import type { Prepared } from '../../src/content/prepare.ts'
import type { WriteContext } from '../../src/content/records/context.ts'
import type { Caller } from '../../src/types.ts'

let micros = 0
const clock = new HybridClock(() => ++micros)
export const actor = (name: string) => ({ id: actorId(replicaId(name), new Uint8Array(12)), clock })
export const caller = { node: 'backend' } as Caller
export const moment = { nowMs: 0, driftMsMax: 1000 }

/** Returns the change that a request makes. */
export const request = (
  server: Doc,
  write: (context: WriteContext) => void,
  view: Partial<Prepared> = {},
): Uint8Array => entryOf(caller, server, {}, moment, () => write(contextOf(caller, server, moment, view))).change
