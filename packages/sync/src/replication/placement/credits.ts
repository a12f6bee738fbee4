/** Passes the credits of bounded counters to an owner. They belong to an actor, which a drop or a restart retires. */
import { type ActorId, BoundedCounter, type Container, Rga, type SchemaDoc, Struct } from '@joinery/core'
import { childOf, fieldsOf } from '@joinery/core/internal'
import type { IncarnationKey, NodeId } from '../messages/messages.ts'
import type { Shard } from './layout.ts'
import { creditsMsMax } from './limits.ts'
import { whenStored } from './replicas.ts'
import type { Site } from './site.ts'
import { type Content, heir, store } from './wire.ts'

/** The ticket of a transfer. Its outcome is not passed to the host: the next offer shows whether credits remain. */
export const CREDITS_TICKET = -2
const RETRY_MS = 250

/** Maps and trees cannot contain bounded counters, because their content must be removable. */
function* countersIn(container: Container | undefined): Iterable<BoundedCounter> {
  if (container instanceof BoundedCounter) yield container
  else if (container instanceof Struct) for (const [, field] of fieldsOf(container)) yield* countersIn(field)
  else if (container instanceof Rga)
    for (let i = 0; i < container.length; i += 1) yield* countersIn(childOf(container, i))
}

function heldIn(document: SchemaDoc): BoundedCounter[] {
  return [...countersIn(document.find([]))].filter((counter) => counter.rights() > 0)
}

export function holdsCredits(document: SchemaDoc | undefined): boolean {
  return document !== undefined && heldIn(document).length > 0
}

/** Returns the change that transfers all credits of a document's actor, if it has any. */
export function transferAll(document: SchemaDoc, to: ActorId): Uint8Array | undefined {
  return document
    .change(() => {
      for (const counter of heldIn(document)) counter.transfer(to, counter.rights())
    })
    ?.slice()
}

/** Transfers all credits to the first owner that takes them. If none does, the next offer tries again. */
export function passCredits(site: Site, key: IncarnationKey, { owners }: Shard, then: () => void): void {
  const { layout, caller } = site
  const ask = ([owner, ...others]: readonly NodeId[]): void => {
    if (owner === undefined) {
      then()
      return
    }
    caller.call(owner, heir, { version: layout.version, key }, (actors, isDeclined) => {
      const [actor] = actors ?? []
      if (isDeclined) ask(others)
      else if (actor === undefined) then()
      else transfer(site, key, { owner, actor }, then)
    })
  }
  ask(owners)
}

function transfer(
  site: Site,
  key: IncarnationKey,
  to: { readonly owner: NodeId; readonly actor: ActorId },
  then: () => void,
): void {
  const { writes, context } = site.parts
  const untilMs = context.nowMs + creditsMsMax
  // The owner takes this even if it has lost the shard meanwhile, so that it can pass the credits on.
  const deliver = (content: Content): void => {
    site.caller.call(to.owner, store, content, (outcome) => {
      if (outcome !== undefined || context.nowMs >= untilMs) then()
      else site.delays.after(RETRY_MS, () => deliver(content))
    })
  }
  whenStored(site, key, (replica) => {
    let bytes: Uint8Array | undefined
    if (replica === undefined) return then()
    writes.edit(key, CREDITS_TICKET, (document) => {
      bytes = transferAll(document, to.actor)
      return bytes
    })
    const parts = bytes && [bytes]
    if (parts === undefined) then()
    else replica.whenDurable(() => deliver({ key, ended: false, parts }))
  })
}

export function serveHeirs(site: Site): void {
  site.callee.serve(heir, (from, { version, key }, respond) =>
    whenStored(site, key, (replica) => {
      const actor = replica?.condition === 'damaged' || site.hasOutdatedActors ? undefined : replica?.document?.actor.id
      if (actor === undefined || version !== site.layout.version || !site.owns(site.shardOf(key))) return respond([])
      site.awaitedCredits.add(key.document, from)
      respond([actor])
    }),
  )
}
