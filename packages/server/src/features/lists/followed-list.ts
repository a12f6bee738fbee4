/** What a session needs to follow a list as it follows a document. */
import {
  type CatchUp,
  Feed,
  type HostedDocument,
  PresenceBoard,
  type Principal,
  SessionRefusal,
  type Verdict,
} from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'

export interface FollowedListOptions extends Pick<ServiceParts, 'scheduler' | 'sessionLimits' | 'presence'> {
  readonly principal: Principal
  readonly handle: number
}

export abstract class FollowedList implements HostedDocument {
  readonly handle: number
  /** Signals updates by version number only. The changed rows are computed when the client is ready for them. */
  readonly feed: Feed
  readonly presence: PresenceBoard
  readonly incarnation = 'list'

  constructor({ principal, handle, scheduler, sessionLimits: limits, presence }: FollowedListOptions) {
    this.handle = handle
    this.feed = new Feed(0, limits, (task) => scheduler.soon(task))
    this.presence = new PresenceBoard({ limits, scheduler, tenant: principal.tenant, budget: presence })
  }

  /** Returns the next update, or undefined if the client is up to date. */
  protected abstract nextUpdate(): Promise<Uint8Array | undefined>

  protected signal(): void {
    this.feed.jump(this.feed.version + 1)
  }

  async catchUp(): Promise<CatchUp> {
    const { version } = this.feed
    return { payload: (await this.nextUpdate()) ?? new Uint8Array(0), version, transfer: '' }
  }

  async submit(): Promise<Verdict> {
    const refusal = new SessionRefusal('permission_denied', 'a list is read-only: open one of its documents to edit it')
    return { accepted: 0, version: this.feed.version, refusal }
  }

  release(): void {
    this.feed.close()
  }
}
