import type { Session } from '../client/context.ts'

type Followed = Parameters<Session['add']>[0]

/** A placeholder session until the real one has loaded. It is always offline and records list subscriptions. */
export class OfflineSession implements Session {
  readonly online = false
  readonly welcome: undefined
  readonly storeId = ''
  readonly followed: Set<Followed> = new Set()

  add(followed: Followed): void {
    this.followed.add(followed)
  }

  unfollow(followed: Followed): void {
    this.followed.delete(followed)
  }

  retry(): void {
    // Nothing has been refused yet.
  }

  send(): void {
    // Drop the frame, as a real session does while offline.
  }
}
