/** Shared by uploads and downloads: authenticated requests, adaptive part sizes, and retry backoff. */

import { ClientError } from '@joinery/http-client/common'
import type { DocumentRequestOptions } from '@joinery/http-client/document-requests'
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import type { ClientParts } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { claimsOf } from '../connection/token-claims.ts'
import { withCredentials } from '../requests/with-credentials.ts'
import type { FileLimits } from './limits.ts'
import { PartSize } from './part-size.ts'

export class Transfer {
  readonly #client: Client
  readonly #parts: ClientParts
  readonly #limits: FileLimits
  readonly #partSize: PartSize
  readonly #ends = new Set<() => void>()
  readonly #endStatus: () => void
  /** The current session's `welcome` frame, and the subject of the token that started the session. */
  #session: { readonly welcome: unknown; readonly subject: unknown } | undefined
  isClosed = false

  constructor(client: Client, parts: ClientParts, limits: FileLimits) {
    this.#client = client
    this.#parts = parts
    this.#limits = limits
    this.#partSize = new PartSize(limits)
    this.#endStatus = client.onStatus(() => this.#sessionSubject())
    this.#sessionSubject()
  }

  get partBytes(): number {
    return this.#partSize.bytes
  }

  /** The user that the server reported for the current session. */
  get subject(): string | undefined {
    return this.#parts.context.session.welcome?.subject
  }

  #sessionSubject(): unknown {
    const { welcome } = this.#parts.context.session
    if (this.#session?.welcome !== welcome)
      this.#session = { welcome, subject: claimsOf(this.#parts.connections.key).sub }
    return this.#session?.subject
  }

  get isOnline(): boolean {
    return this.#client.status.online
  }

  /** Throws if offline. File requests need the sync connection to identify the current user. */
  requireOnline(): void {
    if (!this.isOnline) throw new ClientError('CLIENT_OFFLINE', 'the client is offline')
  }

  /** Calls `listener` if the client is signed out, now and on each status change. Returns an unsubscribe function. */
  whileSignedOut(listener: () => void): () => void {
    const check = (): void => {
      if (this.#client.status.lastError?.code === 'CLIENT_UNAUTHENTICATED') listener()
    }
    check()
    return this.#client.onStatus(check)
  }

  /** Sends one request that transfers `bytes` bytes, and adapts the part size to its duration. */
  async request<A>(bytes: number, send: (options: DocumentRequestOptions) => Promise<A>): Promise<A> {
    this.requireOnline()
    const { host } = this.#parts.context
    const { partTimeoutMs } = this.#limits
    const startedMs = host.nowMs()
    try {
      const answer = await withCredentials(this.#parts.context, (options) => {
        // Check the token's user: `auth` may return a new user's token before the previous session has ended.
        if (claimsOf(options.apiKey).sub !== this.#sessionSubject()) {
          throw new ClientError('CLIENT_OFFLINE', 'another user is signing in')
        }
        return send({ ...options, requestTimeoutMs: partTimeoutMs })
      })
      this.#partSize.succeeded(bytes, host.nowMs() - startedMs)
      return answer
    } catch (error) {
      // Shrink parts only after a failed transfer; a refusal says nothing about the connection.
      if (bytes > 0 && refusalOf(error) === undefined) this.#partSize.failed()
      throw error
    }
  }

  /** Waits for the backoff delay or a reconnect. `failures` counts consecutive failures, starting at 1. */
  async rest(failures: number): Promise<void> {
    const { host } = this.#parts.context
    const { retryMsMin: minMs, retryMsMax: maxMs } = this.#limits
    const waitMs = equalJitter(backoffMs(failures - 1, { minMs, maxMs }), (bound) => Math.floor(host.random() * bound))
    const wasOnline = this.#client.status.online
    await new Promise<void>((resolve) => {
      const end = (): void => {
        this.#ends.delete(end)
        cancel()
        unwatch()
        resolve()
      }
      const cancel = host.setTimer(waitMs, end)
      const unwatch = this.#client.onStatus(() => {
        if (!wasOnline && this.#client.status.online) end()
      })
      this.#ends.add(end)
      if (this.isClosed) end()
    })
  }

  /** Like `rest`, after a refusal that only a change on the server can end. Allows one attempt per parked period. */
  async awaitChange(failures: number): Promise<void> {
    const { session } = this.#parts.context
    const { isParked, welcome } = session
    do await this.rest(failures)
    while (isParked && session.welcome === welcome && !this.isClosed)
  }

  close(): void {
    this.isClosed = true
    this.#endStatus()
    for (const end of [...this.#ends]) end()
  }
}

/** Returns `error` if it is a permanent refusal, or undefined if the request can be retried. */
export function refusalOf(error: unknown): ClientError | undefined {
  return error instanceof ClientError && error.code === 'CLIENT_REFUSED' ? error : undefined
}
