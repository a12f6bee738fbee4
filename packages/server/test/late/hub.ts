/**
 * Devices that write format 1, and the part of a server that forwards edits. Tests decide which changes are committed
 * together.
 */

import { Doc, type FieldSpecs, openChange, type Schema } from '@joinery/core'
import type { DocumentHead, LogEntry } from '@joinery/sync'
import { expect } from 'vitest'
import { testActor } from '../../../core/test/fuzz/actors.ts'
import { keepFormat1 } from '../../../core/test/migrations/format-1.ts'
import { ForwardedEdits } from '../../src/content/migrations/forwarded-edits.ts'
import { Arrivals } from '../../src/documents/arrivals.ts'
import { newHead } from '../../src/documents/outcome.ts'

const incarnation = 'first'
const attributes = JSON.stringify({ node: 'device', op: { type: 'change' } })

export class Device<S extends FieldSpecs> {
  readonly doc: Doc<S>
  readonly undo: ReturnType<Doc['undoManager']>
  readonly unsent: Uint8Array[] = []
  /** Makes the device write format 3. Receiving that format does so too. */
  readonly upgrade: () => void

  constructor(name: string, schema: Schema<S>) {
    this.doc = new Doc({ schema, actor: testActor(name), incarnation })
    this.upgrade = keepFormat1(this.doc)
    this.undo = this.doc.undoManager({ groupMs: 0 })
  }

  edit(mutate: Parameters<Doc<S>['change']>[0]): void {
    this.#made(this.doc.change(mutate))
  }

  step(direction: 'undo' | 'redo'): void {
    this.#made(this.undo[direction]())
  }

  #made(change: Uint8Array | undefined): void {
    if (change !== undefined) this.unsent.push(change)
  }
}

export class Hub {
  readonly doc = new Doc({ actor: testActor('server'), incarnation })
  readonly log: LogEntry[] = []
  replays = 0
  readonly #repairs = new ForwardedEdits(
    { admit: (_, admit) => admit() },
    {
      store: {
        log: async (_, { after, limit }) => this.log.slice(after, after + limit),
        snapshot: async () => {
          this.replays += 1
          return undefined
        },
      },
      nowMs: () => 0,
      onWarning(_, cause) {
        throw cause
      },
    },
  )

  async commit(changes: readonly Uint8Array[]): Promise<void> {
    const { doc, log } = this
    const head: DocumentHead = {
      ...newHead({ tenant: 't', id: 'd' }, doc, { type: 'doc', base: 0 }),
      version: log.length,
    }
    const { entries } = await this.#repairs.admit({ head, doc, arrivals: new Arrivals(), bytes: 0, weight: 0 }, () => {
      for (const change of changes) doc.apply(change)
      const headers = changes.map((change) => openChange(change).header)
      return { doc, type: 'doc', headers, entries: changes.map((change) => ({ change, attributes })), answer: () => 0 }
    })
    for (const entry of entries) log.push({ ...entry, incarnation, version: log.length + 1 } as LogEntry)
  }

  /** Commits the changes of each device in turn, and gives the result to all. */
  async sync<S extends FieldSpecs>(...devices: Device<S>[]): Promise<void> {
    for (const { unsent } of devices) await this.commit(unsent.splice(0))
    for (const { doc } of devices) {
      for (const { change } of this.log) doc.apply(change)
      expect(doc.toJSON()).toEqual(devices[0]?.doc.toJSON())
    }
  }
}
