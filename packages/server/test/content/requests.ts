/** A server without sockets or a store, and a device that has the schema. */

import { Doc, defineSchema, type FieldSpecs, type JsonValue, openChange, type SchemaDoc } from '@joinery/core'
import { entriesOf } from '../../src/content/entries.ts'
import { prepare } from '../../src/content/prepare.ts'
import { put } from '../../src/content/records/operations.ts'
import { restoreDocument } from '../../src/content/records/restore.ts'
import * as converters from '../../src/content/rich-text/converters.ts'
import { loadConverters } from '../../src/content/rich-text/load.ts'
import { Arrivals } from '../../src/documents/arrivals.ts'
import type { ExistingDocument } from '../../src/documents/loaded-document.ts'
import type { Operation, OpsRequest } from '../../src/types.ts'
import { actor, caller, moment, request } from './direct.ts'

export class Requests<S extends FieldSpecs> {
  readonly device: SchemaDoc<S>
  readonly server: Doc = new Doc({ actor: actor('server'), incarnation: 'one' })
  readonly #log: Uint8Array[] = []
  #arrivals = new Arrivals()
  #compactedVersion = 0

  /** @param fill makes version 1. */
  constructor(fields: S, fill: (root: SchemaDoc<S>['root']) => void) {
    this.device = new Doc({ schema: defineSchema(fields), actor: actor('device'), incarnation: 'one' })
    this.edit(fill)
  }

  edit(edit: (root: SchemaDoc<S>['root']) => void): void {
    this.commit(this.device.change(edit))
  }

  editAndUndo(edit: (root: SchemaDoc<S>['root']) => void): void {
    const manager = this.device.undoManager()
    this.edit(edit)
    this.commit(manager.undo())
  }

  commit(change: Uint8Array | undefined): void {
    if (change === undefined) return
    const { actor: id, first, length } = openChange(change).header
    this.#arrivals.add(id, { first, last: first + length - 1, version: this.#log.push(change) })
    this.server.apply(change)
    this.device.apply(change)
  }

  compact(): void {
    this.#compactedVersion = this.#log.length
    this.#arrivals = this.#arrivals.pruned(this.server.tags(), this.#compactedVersion)
  }

  async send(ops: readonly Operation[], since = 0): Promise<void> {
    const at = async () => (since < this.#compactedVersion ? undefined : { doc: this.#at(since) })
    const sources = { loadConverters, pasts: { at } } as never
    const existing = {
      head: { version: this.#log.length, attributes: '{}' },
      doc: this.server,
      arrivals: this.#arrivals,
    }
    const sent = { type: 'doc', ops, since: { version: since } } as OpsRequest
    const view = await prepare(sources, existing as ExistingDocument, sent)
    const entries = ops.flatMap((op) => entriesOf(caller, this.server, { type: 'doc', op, view }, moment))
    for (const { change } of entries) this.commit(change)
  }

  put(value: JsonValue): void {
    const { server } = this
    this.commit(request(server, (at) => put(server, 'doc', value, at), { converters }))
  }

  restore(version: number): void {
    this.commit(request(this.server, (context) => restoreDocument(this.server, this.#at(version), context)))
  }

  #at(version: number): Doc {
    return Doc.load(this.#log.slice(0, version), { actor: actor('past') })
  }
}

type Path = readonly (string | number)[]

export const op = (path: Path, of: string, type: string, members: Operation = {}): Operation => ({
  path,
  of,
  type,
  ...members,
})
export const set = (path: Path, values: JsonValue): Operation => op(path, 'record', 'set', { values })
export const note = (path: Path, markdown: string): Operation => op(path, 'richtext', 'set', { markdown })
export const merge = (path: Path, value: JsonValue): Operation => op(path, 'ormap', 'merge', { value })
export const patch = (path: Path, ...steps: Operation[]): Operation => op(path, 'ormap', 'patch', { patch: steps })
export const add = (path: string, value: JsonValue): Operation => ({ op: 'add', path, value })
export const replace = (path: string, value: JsonValue): Operation => ({ op: 'replace', path, value })
export const move = (from: string, path: string): Operation => ({ op: 'move', from, path })
export const copy = (from: string, path: string): Operation => ({ op: 'copy', from, path })
