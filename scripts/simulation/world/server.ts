/** The real sync server, on a machine that can crash. */
import { createHash } from 'node:crypto'
import { createSyncServer, type SyncServer } from '@joinery/server'
import { pino } from 'pino'
import { DAMAGE } from '../../../packages/server/src/recovery/control.ts'
import { memoryFiles } from '../../../packages/storage/src/files/memory.ts'
import type { Features } from '../history.ts'
import { Disk } from '../runtime/disk.ts'
import { Gate } from '../runtime/lane.ts'
import type { Destination, ServerSocket, SocketListener } from '../runtime/line.ts'
import { Process, scheduler } from '../runtime/scheduler.ts'
import { sessionsByService } from '../substitutes/sessions.ts'
import { Auditor } from './auditor.ts'
import { DOCUMENT, KEY, ORIGIN, TENANT } from './schema.ts'
import { durableObjectSockets, nodeSockets, type Sockets } from './sockets.ts'

export const BACK_END_KEY = 'back-end'
const GRANT = new RegExp(`/docs/${DOCUMENT}/access/user:(\\w+)$`)

interface Running {
  readonly process: Process
  readonly sync: SyncServer
  readonly sockets: Sockets
}

interface CallOptions {
  readonly body?: object | undefined
  readonly user?: string
  /** The statuses of errors that are expected. */
  readonly tolerated?: readonly number[]
  /** The statuses of errors that count as success. */
  readonly accepted?: readonly number[]
}

export class Server implements Destination {
  disk = new Disk()
  files = memoryFiles()
  readonly clock = { skewMs: 0 }
  isGuarding = false
  /** The users whose credentials have expired. */
  readonly expired = new Set<string>()
  readonly auditor = new Auditor()
  /** The users who have left their device to someone else. */
  readonly signedOut = new Set<string>()
  readonly connections = new Set<() => void>()
  readonly trace = createHash('sha256')
  hasSeenMark = false
  readonly #features: Features
  readonly #arrivals = new Gate()
  #running: Running | undefined
  #requests = 0

  constructor(features: Features) {
    this.#features = features
  }

  deliver(task: () => void): boolean {
    if (this.#running === undefined) return false
    this.#arrivals.pass(() => scheduler.after(0, task, this.#running!.process))
    return true
  }

  accept(socket: ServerSocket): SocketListener {
    return this.#running!.sockets.accept(socket)
  }

  async respond(request: Request): Promise<Response> {
    // Real work that outlasts its task would continue in a later task, which may belong to another process.
    if (scheduler.current !== this.#running?.process) throw new Error("a request has left the server's process")
    const { sync, sockets } = this.#running
    this.#requests += 1
    const grantee = request.method === 'PUT' ? GRANT.exec(decodeURIComponent(request.url))?.[1] : undefined
    const response = await sync.fetch(request)
    this.#requests -= 1
    if (grantee !== undefined && response.ok) this.auditor.granted(grantee)
    if (request.method !== 'GET') sockets.changed()
    return response
  }

  overhear(bytes: Uint8Array): void {
    this.trace.update(`${scheduler.nowMs} ${scheduler.taskCount}`).update(bytes)
    this.hasSeenMark ||= /first\d+ first|mark\d+ /.test(Buffer.from(bytes).toString('latin1'))
  }

  /** Starts the server if it is down, and repairs its disk. */
  async resume(): Promise<void> {
    this.disk.condition = 'healthy'
    this.disk.writes.open()
    this.#running ??= await this.#start(this.#features.has('parking') ? durableObjectSockets() : nodeSockets())
  }

  crash(): void {
    this.#running?.process.kill()
    this.#running = undefined
    this.#requests = 0
    for (const reset of this.connections) reset()
  }

  /** Evicts an idle Durable Object. Its successor inherits the parked sockets. */
  async evict(): Promise<void> {
    await this.resume()
    const { process, sync, sockets } = this.#running!
    this.#arrivals.close()
    if (await scheduler.call(process, () => this.#requests === 0 && sockets.park())) {
      await scheduler.call(process, () => sync.close())
      process.kill()
      this.#running = await this.#start(sockets)
    }
    this.#arrivals.open()
  }

  /** Sends a request from the server's own machine. Returns the response's text, or undefined for an expected error. */
  async call(method: string, path: string, options: CallOptions = {}): Promise<string | undefined> {
    const { body, user = BACK_END_KEY, tolerated = [], accepted = [] } = options
    await this.resume()
    const request = new Request(`${ORIGIN}/v1/${path}`, {
      method,
      headers: {
        'X-Tenant-ID': TENANT,
        'X-Node-ID': 'operator',
        'X-API-Key': user,
        'Content-Type': 'application/json',
      },
      body: body ? JSON.stringify(body) : null,
    })
    return scheduler.call(this.#running!.process, async () => {
      const response = await this.respond(request)
      const text = await response.text()
      if (accepted.includes(response.status)) return text
      if (!response.ok && !tolerated.includes(response.status)) throw new Error(`${method} ${path}: ${text}`)
      return response.ok ? text : undefined
    })
  }

  /** Does what `joinery verify --repair` does. */
  async acceptLoss(): Promise<void> {
    const { process, sync } = this.#running!
    await scheduler.call(process, () => sync.service[DAMAGE]!.acceptLoss(KEY))
  }

  async #start(sockets: Sockets): Promise<Running> {
    const process = new Process(this.clock)
    const sync = await scheduler.call(process, () =>
      createSyncServer({
        store: this.disk.open((commit) => this.auditor.committed(commit)),
        files: this.files,
        logger: pino({ level: 'silent' }, { write() {} }),
        authenticate: (_, { key = '' }) =>
          !this.expired.has(key) &&
          !this.signedOut.has(key) && { tenant: TENANT, ...(key !== BACK_END_KEY && { user: key }) },
        ...(this.#features.has('guarded') && {
          policy: (request) =>
            !(this.isGuarding && request.action === 'write' && request.fields.includes('guarded')) || 'guarded',
        }),
        ...(this.#features.has('compaction') && { serviceLimits: { historyVersionsMin: 2, compactionMsMin: 1 } }),
      }),
    )
    sockets.attach(sessionsByService.get(sync.service)!)
    return { process, sync, sockets }
  }
}
