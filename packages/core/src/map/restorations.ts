/**
 * Lets undo recognise a removed value that another user has restored already. The write that makes a restored container
 * present names the removed version in its timestamp. A register has no such write, and is recognised by its value.
 */
import { type ActorId, replicaOf } from '../causality/actor.ts'
import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { type Container, isOwn } from '../kernel/container.ts'
import { formatElementId } from '../kernel/element-id.ts'
import * as $ from '../kernel/members.ts'
import type { RegisterState } from '../kernel/register-state.ts'
import { isPending } from '../kernel/seen.ts'
import { addressOf } from '../kernel/shared-edit-marks.ts'
import type { Site } from '../kernel/site.ts'
import { RESTORED, type Write } from '../kernel/writes.ts'
import { shortName } from '../types/new-ids.ts'

/** The timestamp with which undo makes a container present again. */
export type Version = { readonly by: string; readonly time: number }

const hash = (value: unknown): string => shortName(JSON.stringify(value) as ActorId)

/**
 * Every edit replaces the writes that make a container present, so their dots identify its content. The time and the
 * start of the author's name keep its rank, which decides between the edges of a cycle.
 */
export function versionOf(site: Site, presence: RegisterState): Version {
  const author = /^\S{0,12}/u.exec(presence.by ?? replicaOf(site.actors.id(dotActor(presence.dot))))
  // Others know a pending dot only with the content at the end of its change.
  const dots = presence.live().map(({ dot }) => [formatElementId(site, dot), isPending(site, dot)])
  return { by: `${author} ${hash(dots)}`, time: presence.time }
}

/** @param content the name of a container's version, or the value of a register. */
export function restorationId(map: Container, key: string, content: JsonValue | undefined): string {
  return hash([addressOf(map), key, content])
}

/** Records a received write if another user's undo has made it, and returns whether it has. */
export function noteRestoration(map: Container, key: string, { dot, by, value }: Write, isPresence = false): boolean {
  if ((isPresence ? by === undefined : by !== RESTORED) || isOwn(map, dot)) return false
  map[$.place].site.joint?.restored.add(restorationId(map, key, isPresence ? by : value))
  return true
}
