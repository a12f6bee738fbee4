/** Connects the replicas that have one document open. They exchange its content only through the stored log. */
import type { ActorId } from '@joinery/core'
import type { DocumentTabs, TabMember } from '../client/storage-provider.ts'
import { type Bus, logLock } from './bus.ts'
import { DevicePresence } from './presence.ts'

interface Message {
  /** The sender's first actor, which stays locked for as long as the sender is open. */
  readonly from: ActorId
  /** The rank of the sender's presence. */
  readonly rank: number
  readonly hasWritten: boolean
}

/** Returns the name of the lock that all replicas of a document hold in shared mode. */
export const openLock = (scope: string, id: string): string => `open/${JSON.stringify([scope, id])}`

/** Makes the replicas of a document look for edits outside its log, as they do after a tab has closed. */
export function announceLeft(bus: Bus, scope: string, id: string): void {
  const channel = bus.channel<Message>(logLock(scope, id), () => {})
  channel.post({ from: '' as ActorId, rank: 0, hasWritten: true })
  channel.close()
  const outboxes = bus.channel('outbox', () => {})
  outboxes.post({ changed: [id] })
  outboxes.close()
}

export async function joinDocument(bus: Bus, scope: string, id: string, member: TabMember): Promise<DocumentTabs> {
  const { actor: self } = member
  const releases = await Promise.all([bus.hold(openLock(scope, id), { mode: 'shared' }), bus.hold(`actor/${self}`)])
  const held = new Set(releases)
  const post = (hasWritten = false): void => channel.post({ from: self, rank: presence.rank, hasWritten })
  const presence = new DevicePresence(self, member.present, post)

  async function watch(other: ActorId): Promise<void> {
    const release = await bus.hold(`actor/${other}`, { mode: 'shared' }).catch(() => {
      // Closing this tab aborts the wait.
    })
    release?.()
    if (!release || held.size === 0) return
    presence.hear(other, undefined)
    member.onLeft()
  }

  const channel = bus.channel<Message>(logLock(scope, id), ({ from, rank, hasWritten }) => {
    const isNew = !presence.others.has(from)
    presence.hear(from, rank)
    if (isNew) {
      void watch(from)
      post()
    }
    // A new tab needs the edits whose commit has been deferred.
    if (isNew || hasWritten) member.sync()
  })
  post()

  return {
    lock: () => bus.hold(logLock(scope, id)),
    announce: () => post(true),
    present: (state) => presence.set(state),
    async claim(actor) {
      const release = await bus.hold(`actor/${actor}`, { ifAvailable: true })
      if (held.size === 0) release?.()
      else if (release) held.add(release)
      return release !== undefined
    },
    close() {
      channel.close()
      for (const release of [...held].reverse()) release()
      held.clear()
    },
  }
}
