/** Lets a node exchange messages only with nodes of its own epoch, and keeps others out of its roster. */
import { CoreError } from '@joinery/core'
import type { NodeId } from '../messages/messages.ts'
import type { Site } from '../placement/site.ts'
import type { Input } from '../ports.ts'
import type { Epochs } from './epochs.ts'
import { readStamp, type Stamped, stamp } from './wire.ts'

type PeerInput = Extract<Input, { type: 'peer' }>
type MessageInput = Extract<Input, { type: 'message' }>

const NO_MESSAGE = new Uint8Array(0)

export interface FenceParts {
  readonly epochs: Epochs
  /** Whether this node awaits the outcome of a round. A node that joined now would have no part in it. */
  readonly isVoting: () => boolean
  readonly onLaterEpoch: (from: NodeId, epoch: number) => void
}

export class Fence {
  readonly #site: Site
  readonly #parts: FenceParts
  /** The connected nodes that are no members, until they turn out to be in this epoch. */
  readonly #strangers = new Map<NodeId, PeerInput>()

  constructor(site: Site, parts: FenceParts) {
    this.#site = site
    this.#parts = parts
  }

  /** Returns the inputs that the engine gets for a new connection. */
  connected(peer: PeerInput): Input[] {
    const isOpen = this.#parts.epochs.current === 0 && !this.#parts.isVoting()
    if (isOpen || this.#isMember(peer.node)) return [peer]
    if (this.#strangers.size < this.#site.parts.context.limits.membersMax) this.#strangers.set(peer.node, peer)
    this.greet([peer.node])
    return []
  }

  /** Returns the inputs that the engine gets for a message. */
  received({ from, bytes }: MessageInput): Input[] {
    const stamped = this.#read(from, bytes)
    if (stamped === undefined) return []
    const { epoch, message } = stamped
    const { epochs, isVoting, onLaterEpoch } = this.#parts
    if (epoch < epochs.current) this.greet([from])
    if (epoch > epochs.current) onLaterEpoch(from, epoch)
    if (epoch !== epochs.current || (isVoting() && !this.#isMember(from))) return []
    const peer = this.#strangers.get(from)
    this.#strangers.delete(from)
    const inputs: Input[] = peer === undefined ? [] : [peer]
    if (message.length > 0 || epoch === 0) inputs.push({ type: 'message', from, bytes: message })
    return inputs
  }

  /** Tells nodes this node's epoch. By default, these are the ones that wait to be admitted. */
  greet(nodes: Iterable<NodeId> = this.#strangers.keys()): void {
    if (this.#parts.epochs.current === 0) return
    for (const to of nodes) this.#site.outputs.push({ type: 'send', to, bytes: NO_MESSAGE, cause: 'control' })
  }

  stamp(message: Uint8Array): Uint8Array {
    return stamp({ epoch: this.#parts.epochs.current, message })
  }

  #read(from: NodeId, bytes: Uint8Array): Stamped | undefined {
    try {
      return readStamp(bytes)
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
      this.#site.outputs.push({ type: 'peer-refused', from, code: 'REPLICATION_MALFORMED' })
      return undefined
    }
  }

  #isMember(node: NodeId): boolean {
    return this.#site.parts.roster?.entryOf(node)?.hasLeft === false
  }
}
