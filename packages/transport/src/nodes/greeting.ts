/**
 * The handshake that authenticates and admits a peer. The accepting end sends its last frame only if it admits the
 * peer, so that frame confirms the connection to the dialling end.
 *
 *     by key                         by secret
 *     accepting end   dialling end   accepting end   dialling end
 *             <- hello                       <- hello
 *        hello ->                       hello ->
 *                                            <- proof
 *                                       proof ->
 */
import type { TLSSocket } from 'node:tls'
import { type Authentication, type Role, sameProof } from './authentication.ts'
import { TransportError, type TransportRefusal } from './errors.ts'
import { frameKind } from './frames.ts'
import { decodeHello, encodeHello, type Hello } from './hello.ts'
import type { NodePublicKey } from './identity.ts'
import { secureEnd, speaksNode } from './secure-stream.ts'

export interface GreetingOptions {
  readonly role: Role
  readonly authentication: Authentication
  readonly hello: Hello
  readonly send: (kind: number, body: Uint8Array) => void
  /** The final check, called after authentication. Returns a refusal code, or undefined to admit the peer. */
  readonly admit: (peer: Hello) => TransportRefusal | undefined
}

/** An authenticated peer, with a refusal code if it was not admitted. */
export interface Greeted {
  readonly peer: Hello
  readonly refusal?: TransportRefusal
}

export class Greeting {
  readonly #options: GreetingOptions
  readonly #hello: Uint8Array
  #key: NodePublicKey | undefined
  #exported: Uint8Array = new Uint8Array(0)
  #otherHello: Uint8Array = new Uint8Array(0)
  #peer: Hello | undefined

  constructor(options: GreetingOptions) {
    this.#options = options
    this.#hello = encodeHello(options.hello)
  }

  /** Starts the handshake once TLS is established. Returns a refusal code, or undefined to continue. */
  begin(socket: TLSSocket): TransportRefusal | undefined {
    const { role, authentication, send } = this.#options
    if (!speaksNode(socket)) return 'TRANSPORT_TLS'
    const { key, exported } = secureEnd(socket)
    this.#key = key
    this.#exported = exported
    const refusal = authentication.checkKey(key)
    if (refusal === undefined && role === 'dialled') send(frameKind.hello, this.#hello)
    return refusal
  }

  /** Handles a handshake frame. Returns the peer once it is authenticated. Throws `TransportError` on failure. */
  take(kind: number, body: Uint8Array): Greeted | undefined {
    if (kind === frameKind.hello && this.#peer === undefined) return this.#takeHello(body)
    if (kind === frameKind.proof && this.#peer !== undefined) return this.#takeProof(this.#peer, body)
    throw new TransportError('TRANSPORT_MALFORMED', 'unexpected frame during the handshake')
  }

  /** Rechecks a connected peer. Returns a refusal code if it is no longer allowed. */
  revoked(peer: Hello): TransportRefusal | undefined {
    const { authentication } = this.#options
    return authentication.checkKey(this.#key) ?? authentication.checkHello(this.#key as NodePublicKey, peer)
  }

  #takeHello(body: Uint8Array): Greeted | undefined {
    const { role, authentication, hello, send } = this.#options
    const peer = decodeHello(body)
    if (peer.cluster !== hello.cluster) refuse('TRANSPORT_CLUSTER_MISMATCH', 'the peer belongs to another cluster')
    const wrong = authentication.checkHello(this.#key as NodePublicKey, peer)
    if (wrong !== undefined) refuse(wrong, `the peer claims to be ${peer.node}, but its key does not match that name`)
    this.#peer = peer
    this.#otherHello = body.slice()
    if (authentication.prove === undefined) return this.#admit(peer, frameKind.hello, () => this.#hello)
    if (role === 'accepted') send(frameKind.hello, this.#hello)
    else send(frameKind.proof, this.#proof(role, this.#hello, this.#otherHello))
    return undefined
  }

  #takeProof(peer: Hello, body: Uint8Array): Greeted {
    const { role, authentication } = this.#options
    if (authentication.prove === undefined) refuse('TRANSPORT_MALFORMED', 'the peer sent an unexpected proof frame')
    const other: Role = role === 'dialled' ? 'accepted' : 'dialled'
    if (!sameProof(this.#proof(other, this.#otherHello, this.#hello), body)) {
      refuse('TRANSPORT_SECRET_WRONG', `the peer claims to be ${peer.node}, but has a different cluster secret`)
    }
    return this.#admit(peer, frameKind.proof, () => this.#proof(role, this.#hello, this.#otherHello))
  }

  #proof(role: Role, hello: Uint8Array, otherHello: Uint8Array): Uint8Array {
    const { prove } = this.#options.authentication
    return prove?.({ exported: this.#exported, role, hello, otherHello }) ?? new Uint8Array(0)
  }

  /** Completes the handshake. The accepting end sends the final frame, but only if it admits the peer. */
  #admit(peer: Hello, kind: number, lastWord: () => Uint8Array): Greeted {
    const refusal = this.#options.admit(peer)
    if (refusal !== undefined) return { peer, refusal }
    if (this.#options.role === 'accepted') this.#options.send(kind, lastWord())
    return { peer }
  }
}

function refuse(code: TransportRefusal, detail: string): never {
  throw new TransportError(code, detail)
}
