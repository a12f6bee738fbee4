/** Trims a document's log using an existing snapshot, unlike `compact()`, which encodes a new one. */
import { VersionVector } from '../causality/version-vector.ts'
import { checksum32 } from '../codec/checksum.ts'
import * as $ from '../kernel/members.ts'
import { lastOf, openChange } from './change.ts'
import type { SchemaDoc } from './doc.ts'
import { NO_ACTOR } from './past.ts'
import type { Replica } from './replica.ts'

type Chain = ReturnType<SchemaDoc['chain']>

/**
 * Replaces the start of the log with a snapshot, and returns the size of the remaining changes in bytes. Returns
 * undefined and does nothing if the snapshot does not match the log. Do not call inside a change or a listener.
 * @param chain the `chain()` of the document when the snapshot was taken.
 */
export function trimLog(doc: SchemaDoc, snapshot: Uint8Array, chain: Chain): number | undefined {
  const replica = doc[$.replica]
  const { history } = replica
  const { log } = history
  const { actors } = replica.site
  const version = new VersionVector(chain.map(({ actor, counter }) => [actor, counter]))
  if (history.baseVersion.compare(version) !== 'before' || !isLogged(replica, chain)) return undefined
  const later = log.select((actor, last) => last > version.get(actors.id(actor)))
  history.restart(snapshot)
  history.baseVersion = version
  for (const change of later) {
    const { header } = openChange(change)
    const from = log.stage(change)
    log.adopt(log.slab.writer.bytes, from, from + change.length, actors.intern(header.actor), lastOf(header))
  }
  return later.reduce((sum, { length }) => sum + length, 0)
}

/** Like `doc.compact()`, but returns the snapshot that replaces the log. */
export function dropLog(doc: SchemaDoc): Uint8Array {
  const snapshot = doc.snapshot()
  doc[$.replica].history.restart(snapshot)
  return snapshot
}

/** Returns the snapshots and changes that a document keeps in memory. The changes are only lent. */
export function heldBlocks(doc: SchemaDoc): readonly Uint8Array[] {
  const { base, log } = doc[$.replica].history
  return [...base, ...Array.from({ length: log.count }, (_, i) => log.bytes(i))]
}

function isLogged({ history, site }: Replica, chain: Chain): boolean {
  return chain.every(({ actor, counter, check }) => {
    if (counter === history.baseVersion.get(actor)) return true
    const change = history.log.find(site.actors.find(actor) ?? NO_ACTOR, counter)
    return change !== undefined && checksum32(change) === check
  })
}
