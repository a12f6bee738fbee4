/**
 * Lets undo detect that another user has already restored a removed value. A restored container records the removed
 * version in the timestamp of its existence write. A register has no existence write, so it is matched by value.
 */
import { type ActorId, replicaOf } from '../causality/actor.ts'
import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { addressOf } from '../kernel/addresses.ts'
import { type Container, isOwn } from '../kernel/container.ts'
import { formatElementId } from '../kernel/lists/element-id.ts'
import * as $ from '../kernel/members.ts'
import type { RegisterState } from '../kernel/registers/register-state.ts'
import { RESTORED, type Write } from '../kernel/registers/writes.ts'
import { isPending } from '../kernel/seen.ts'
import type { Site } from '../kernel/site.ts'
import { shortName } from '../types/new-ids.ts'

/** Identifies a removed container's content. Undo uses it as the timestamp when it restores the container. */
export type Version = { readonly by: string; readonly time: number }

const hash = (value: unknown): string => shortName(JSON.stringify(value) as ActorId)

/**
 * Identifies a container's content by the dots of its existence writes, which every edit replaces. The result includes
 * the time and a prefix of the author's name, so that a restored container keeps its place in the write order. That
 * order decides which edge of a graph cycle is hidden.
 */
export function versionOf(site: Site, existence: RegisterState): Version {
  const author = /^\S{0,12}/u.exec(existence.by ?? replicaOf(site.actors.id(dotActor(existence.dot))))
  // Flag pending dots, because on other replicas the same dots identify the value at the end of the change.
  const dots = existence.live().map(({ dot }) => [formatElementId(site, dot), isPending(site, dot)])
  return { by: `${author} ${hash(dots)}`, time: existence.time }
}

/** @param content the container's version id, or the register's value. */
export function restorationId(map: Container, key: string, content: JsonValue | undefined): string {
  return hash([addressOf(map), key, content])
}

/** If an incoming write comes from another user's undo, records the write and returns true. */
export function noteRestoration(
  map: Container,
  key: string,
  { dot, by, value }: Write,
  isExistenceWrite = false,
): boolean {
  if ((isExistenceWrite ? by === undefined : by !== RESTORED) || isOwn(map, dot)) return false
  map[$.place].site.joint?.restored.add(restorationId(map, key, isExistenceWrite ? by : value))
  return true
}
