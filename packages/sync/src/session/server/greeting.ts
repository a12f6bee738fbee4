/** The server side of the handshake. The first frame identifies the client; later frames wait for `welcome`. */
import { features, type Hello, protocolVersion } from '../wire/frames.ts'
import type { SessionLimits } from '../wire/limits.ts'
import { SessionRefusal } from '../wire/refusal.ts'
import type { Principal } from './ports.ts'

/** How long an outdated client that cannot be refused for good waits before it asks again. */
const OUTDATED_RETRY_MS = 60_000

export class Greeting {
  readonly #limits: SessionLimits
  #hello: Hello | undefined
  #credential: string | undefined
  #principal: Principal | undefined
  #queued: Uint8Array[] = []
  #queuedBytes = 0

  constructor(limits: SessionLimits) {
    this.#limits = limits
  }

  /** The client, once the host has admitted it. */
  get principal(): Principal | undefined {
    return this.#principal
  }

  /** The handshake frame expected next; undefined once the credential has been received. */
  get awaited(): 'hello' | 'auth' | undefined {
    if (this.#hello === undefined) return 'hello'
    return this.#credential === undefined ? 'auth' : undefined
  }

  /** Whether the credential has been received but the host has not admitted the client yet. */
  get isPending(): boolean {
    return this.awaited === undefined && this.#principal === undefined
  }

  /** Throws `SessionRefusal` for a repeated `hello`, or an unsupported version or feature. */
  begin(hello: Hello): void {
    if (this.#hello !== undefined) throw new SessionRefusal('malformed', 'duplicate hello frame')
    this.#hello = hello
    requireSupported(hello)
    if ((hello.features & features.auth) === 0) this.#credential = hello.credential
  }

  /** Sets the initial or renewed credential, and returns the `hello` frame with that credential. */
  authenticated(credential: string): Hello {
    this.#credential = credential
    return { ...(this.#hello as Hello), credential }
  }

  /** Queues a frame that arrived before `welcome` was sent. Throws `SessionRefusal` if too much is queued. */
  keep(bytes: Uint8Array): void {
    this.#queuedBytes += bytes.length
    if (this.#queuedBytes > this.#limits.frameBytesMax) {
      throw new SessionRefusal('payload_too_large', 'the client sent too much data before the handshake completed')
    }
    this.#queued.push(bytes.slice())
  }

  admitted(principal: Principal): void {
    this.#principal = principal
  }

  /** Removes and returns the queued frames, in order. */
  takeQueued(): readonly Uint8Array[] {
    return this.#queued.splice(0)
  }
}

function requireSupported({ versions: [min, max], features: required }: Hello): void {
  if (max < protocolVersion) {
    const message = `the client is too old for this server (sync protocol ${max}, not ${protocolVersion}): upgrade Joinery in the application, and reload it`
    // With a long credential, such a client would replace the message by one that blames the server.
    if (required & features.auth) throw new SessionRefusal('unavailable', message, { retryAfterMs: OUTDATED_RETRY_MS })
    throw new SessionRefusal('unsupported_version', message)
  }
  if (min > protocolVersion) {
    const message = `the server is too old for this client (sync protocol ${protocolVersion}, not ${min}): upgrade the server`
    throw new SessionRefusal('unsupported_version', message)
  }
  if (required > features.auth)
    throw new SessionRefusal('unsupported_version', 'the client requires an unknown feature')
}
