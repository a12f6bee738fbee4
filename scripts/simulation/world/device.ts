import { memoryFileStorage } from '../../../packages/client/src/files/storage.ts'
import { broadcastChannels } from '../runtime/broadcast-channel.ts'
import { Disk } from '../runtime/disk.ts'
import { Line } from '../runtime/line.ts'
import { scheduler } from '../runtime/scheduler.ts'
import { WebLocks } from '../runtime/web-locks.ts'
import { WebStorage } from '../runtime/web-storage.ts'
import type { Server } from './server.ts'

/** Long enough for all tabs to notice that their connection has ended. */
const SIGN_IN_MS = 50

/** A computer: what its pages share, and what outlives them. */
export class Device {
  readonly name: string
  readonly users: readonly string[]
  /** Each sign-in makes a new object. */
  session: { readonly user: string }
  /** Whether it was lost, or it or its person was removed. Its edits need not arrive. */
  isFormer = false
  /** Whether encrypted documents open without the person's consent. */
  acceptsStrangers = true
  readonly line: Line
  readonly clock = { skewMs: 0 }
  readonly disk = new Disk()
  readonly localStorage = new WebStorage()
  readonly files = memoryFileStorage()
  readonly key = crypto.getRandomValues(new Uint8Array(32))
  readonly globals = {
    navigator: { locks: new WebLocks() },
    BroadcastChannel: broadcastChannels(),
    indexedDB: this.disk,
    localStorage: this.localStorage.global,
  }
  readonly #server: Server

  constructor(name: string, server: Server, users: readonly [string, ...string[]] = [name]) {
    this.name = name
    this.users = users
    this.session = { user: users[0] }
    this.line = new Line(server)
    this.#server = server
  }

  get user(): string {
    return this.session.user
  }

  /** Signs the present user out, and another in. Leaves the line cut. */
  async signIn(user: string): Promise<void> {
    this.#server.signedOut.add(this.user)
    this.line.cut()
    await scheduler.pass(SIGN_IN_MS)
    this.#server.signedOut.delete(user)
    this.session = { user }
  }

  repairStorage(): void {
    this.disk.condition = 'healthy'
    this.disk.writes.open()
    this.localStorage.isFull = false
  }
}
