/**
 * The name of a derived actor (see `document/json/convert.ts`) tells from which write its content comes. That write
 * decides who has seen the content, and who wrote it.
 */
import { type ReplicaId, replicaOf } from '../causality/actor.ts'
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { DERIVED } from '../causality/reserved-actors.ts'
import { shortName } from '../types/new-ids.ts'
import type { Site } from './site.ts'

/** Returns the replica id for the content of a write. A part of a converted value keeps that of the whole. */
export function derivedReplica(site: Site, write: number): ReplicaId {
  const author = site.actors.id(dotActor(write))
  if (site.isDerived(dotActor(write))) return replicaOf(author)
  return `${DERIVED}${dotCounter(write).toString(36)}.${shortName(author)}` as ReplicaId
}

/** The write of each derived actor that was looked up, by replica id. */
const sources = /* @__PURE__ */ new WeakMap<Site, Map<string, number>>()

/** Returns the write from which a dot is derived. Returns any other dot unchanged. */
export function sourceOf(site: Site, dot: number): number {
  if (!site.isDerived(dotActor(dot))) return dot
  const replica = replicaOf(site.actors.id(dotActor(dot)))
  const known = sources.get(site) ?? new Map<string, number>()
  if (!known.has(replica)) {
    const [counter = '', name] = replica.slice(DERIVED.length).split('.')
    const author = site.actors.ids.findIndex((id) => shortName(id) === name)
    if (author < 0) return dot
    sources.set(site, known.set(replica, packDot(author, Number.parseInt(counter, 36) >>> 0)))
  }
  return known.get(replica) as number
}
