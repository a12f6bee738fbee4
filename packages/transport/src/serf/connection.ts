/**
 * A connection to a Serf agent's RPC interface (version 1). A request is a header with a sequence number, usually
 * followed by a body. A response repeats the number and may have a body. Streams send many responses.
 */
import { connect, type Socket } from 'node:net'
import type { Scheduler } from '@joinery/sync'
import { dialFailure } from '../dial-failure.ts'
import { TransportError } from '../nodes/errors.ts'
import { type HostPort, parseHostPort } from '../nodes/host-port.ts'
import type { SerfLimits } from './limits.ts'
import { type Packable, type Packed, pack, Unpacker } from './message-pack.ts'

export interface SerfConnectionOptions {
  /** The agent's RPC address, as `HOST:PORT`. */
  readonly address: string
  /** The agent's `rpc_auth` key. */
  readonly authKey?: string
  readonly scheduler: Scheduler
  readonly limits: SerfLimits
}

/** A member of the Serf cluster, as reported by the agent. */
export interface SerfMember {
  readonly name: string
  /** `alive`, `leaving`, `left` or `failed`. */
  readonly status: string
  readonly tags: ReadonlyMap<string, string>
}

export interface SerfEvent {
  /** `user`, `member-join`, `member-failed`, … */
  readonly event: string
  /** The name of a user event; empty for other events. */
  readonly name: string
  readonly payload: string
}

/** Filters members by regular expressions, each of which must match the entire status or tag value. */
export interface SerfMemberFilter {
  readonly status?: string
  readonly tags?: Readonly<Record<string, string>>
}

type Body = ReadonlyMap<Packed, Packed>

interface Waiting {
  readonly hasBody: boolean
  readonly resolve: (body: Body) => void
  readonly reject: (error: TransportError) => void
  readonly cancel: () => void
}

const VERSION = 1
const nothing: Body = new Map()

/** Parses a Serf agent's `HOST:PORT`. Throws `TRANSPORT_ADDRESS` if it is invalid. */
export function parseAgentAddress(address: string): HostPort {
  const place = parseHostPort(address)
  if (place === undefined || place.port === 0) {
    throw new TransportError('TRANSPORT_ADDRESS', `Serf agent address ${JSON.stringify(address)} is not HOST:PORT`)
  }
  return place
}

export class SerfConnection {
  /** Resolves when the connection ends: with the error, or with undefined after `close`. */
  readonly ended: Promise<TransportError | undefined>
  readonly #options: SerfConnectionOptions
  readonly #socket: Socket
  readonly #unpacker: Unpacker
  readonly #waiting = new Map<number, Waiting>()
  readonly #streams = new Map<number, (event: SerfEvent) => void>()
  /** The handler for the next value, if a response body is expected. */
  #body: ((body: Body) => void) | undefined
  #last = 0
  #isOpen = true
  #end: (why: TransportError | undefined) => void = () => {}

  /** Starts connecting. Throws `TRANSPORT_ADDRESS`. */
  constructor(options: SerfConnectionOptions) {
    this.#options = options
    this.#unpacker = new Unpacker(options.limits)
    this.ended = new Promise((resolve) => {
      this.#end = resolve
    })
    this.#socket = connect({ ...parseAgentAddress(options.address), noDelay: true })
    this.#socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    this.#socket.on('error', (cause: NodeJS.ErrnoException) =>
      this.#fail(unreachable(dialFailure(cause) ?? cause.message, cause)),
    )
    this.#socket.on('close', () => this.#fail(unreachable('the agent closed the connection')))
  }

  /** Performs the handshake. Rejects with `TRANSPORT_UNREACHABLE`, `TRANSPORT_SERF_REFUSED` or the `ended` error. */
  async open(): Promise<void> {
    const { authKey } = this.#options
    await this.command('handshake', { Version: VERSION })
    if (authKey !== undefined) await this.command('auth', { AuthKey: authKey })
  }

  async members({ status = '', tags = {} }: SerfMemberFilter = {}): Promise<readonly SerfMember[]> {
    const body = await this.command('members-filtered', { Status: status, Tags: tags, Name: '' }, true)
    const members = body.get('Members')
    if (!Array.isArray(members)) throw malformed('expected a list of members')
    return members.map(memberOf)
  }

  /** Sets and removes tags of this agent. Other tags are unchanged. */
  async setTags(tags: Readonly<Record<string, string>>, removed: readonly string[] = []): Promise<void> {
    await this.command('tags', { Tags: tags, DeleteTags: removed })
  }

  /** Broadcasts a user event to all agents, including this one. Agents limit events to 512 bytes. */
  async event(name: string, payload: string): Promise<void> {
    await this.command('event', { Name: name, Payload: payload, Coalesce: false })
  }

  /** Subscribes to events. `type` is `user:NAME`, `member-join`, …, or a comma-separated list of these. */
  async stream(type: string, listener: (event: SerfEvent) => void): Promise<void> {
    const sequence = this.#last + 1
    await this.command('stream', { Type: type }, false, () => this.#streams.set(sequence, listener))
  }

  /**
   * Sends a command and resolves to the response body. Rejects with `TRANSPORT_SERF_REFUSED` if the agent refuses.
   * @param answered called synchronously on success, before any later response is processed.
   */
  command(name: string, body: Packable, hasBody = false, answered: () => void = () => {}): Promise<Body> {
    const { commandsMax, commandMsMax } = this.#options.limits
    if (!this.#isOpen) return Promise.reject(new TransportError('TRANSPORT_CLOSED', 'the connection to Serf has ended'))
    if (this.#waiting.size >= commandsMax) {
      return Promise.reject(new TransportError('TRANSPORT_FULL', `${commandsMax} Serf commands are already pending`))
    }
    this.#last += 1
    const sequence = this.#last
    const cancel = this.#options.scheduler.after(commandMsMax, () =>
      this.#fail(new TransportError('TRANSPORT_SILENT', `the Serf agent did not respond to the "${name}" command`)),
    )
    return new Promise((resolve, reject) => {
      const done = (found: Body): void => {
        answered()
        resolve(found)
      }
      this.#waiting.set(sequence, { hasBody, resolve: done, reject, cancel })
      this.#socket.write(Buffer.concat([pack({ Command: name, Seq: sequence }), pack(body)]))
    })
  }

  close(): void {
    this.#fail(undefined)
  }

  #fail(why: TransportError | undefined): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    // On a normal close, flush pending writes first.
    if (why === undefined) this.#socket.destroySoon()
    else this.#socket.destroy()
    for (const { reject, cancel } of this.#waiting.values()) {
      cancel()
      reject(why ?? new TransportError('TRANSPORT_CLOSED', 'the connection to Serf was closed'))
    }
    this.#waiting.clear()
    this.#end(why)
  }

  #receive(chunk: Buffer): void {
    if (!this.#isOpen) return
    try {
      for (const value of this.#unpacker.push(chunk)) this.#take(mapOf(value))
    } catch (error) {
      if (!(error instanceof TransportError)) throw error
      this.#fail(error)
    }
  }

  #take(value: Body): void {
    const body = this.#body
    if (body !== undefined) {
      this.#body = undefined
      body(value)
      return
    }
    const sequence = value.get('Seq')
    const error = textOf(value, 'Error')
    const waiting = typeof sequence === 'number' ? this.#waiting.get(sequence) : undefined
    if (waiting !== undefined) this.#answer(sequence as number, waiting, error)
    else {
      const listener = this.#streams.get(sequence as number)
      if (listener === undefined) throw malformed('the sequence number matches no command')
      this.#body = (event) => listener(eventOf(event))
    }
  }

  #answer(sequence: number, { hasBody, resolve, reject, cancel }: Waiting, error: string): void {
    const done = (settle: () => void): void => {
      cancel()
      this.#waiting.delete(sequence)
      settle()
    }
    if (error !== '') {
      const said = error.slice(0, this.#options.limits.errorCharactersMax)
      done(() => reject(new TransportError('TRANSPORT_SERF_REFUSED', `the Serf agent returned an error: ${said}`)))
    } else if (hasBody) this.#body = (body) => done(() => resolve(body))
    else done(() => resolve(nothing))
  }
}

function unreachable(why: string, cause?: Error): TransportError {
  return new TransportError('TRANSPORT_UNREACHABLE', `cannot reach the Serf agent: ${why}`, { cause })
}

function malformed(rule: string): TransportError {
  return new TransportError('TRANSPORT_MALFORMED', `invalid response from the Serf agent: ${rule}`)
}

function mapOf(value: Packed | undefined): Body {
  if (value instanceof Map) return value
  throw malformed('expected a map')
}

/** Reads a string field. Returns `''` if it is absent, since agents omit empty strings. */
function textOf(map: Body, name: string): string {
  const value = map.get(name) ?? ''
  if (typeof value !== 'string') throw malformed(`${name} must be a string`)
  return value
}

function memberOf(value: Packed): SerfMember {
  const member = mapOf(value)
  const tags = mapOf(member.get('Tags') ?? nothing)
  const named = [...tags.keys()].map((name) => [String(name), textOf(tags, String(name))] as const)
  return { name: textOf(member, 'Name'), status: textOf(member, 'Status'), tags: new Map(named) }
}

function eventOf(event: Body): SerfEvent {
  return { event: textOf(event, 'Event'), name: textOf(event, 'Name'), payload: textOf(event, 'Payload') }
}
