/** The entries of a roster, how two of them merge, and how they are stored. */
import { Reader, Writer } from '@joinery/core'
import type { Context } from '../context.ts'
import { addHash, type Hash64, hash64, hashText, subtractHash, ZERO } from '../hash64.ts'
import { rosterEntry } from '../messages/bodies.ts'
import type { NodeId, RosterEntry } from '../messages/messages.ts'

/** The largest step that a number may take, so that a forged entry cannot exhaust the numbers of another node. */
const STEP_MAX = 2 ** 32

export function encodeRosterEntry(entry: RosterEntry): Uint8Array {
  const writer = new Writer(128)
  rosterEntry.write(writer, entry)
  return writer.finish()
}

/** Throws `CORE_DECODE_*`. */
export function decodeRosterEntry(bytes: Uint8Array): RosterEntry {
  const reader = new Reader(bytes)
  const entry = rosterEntry.read(reader)
  reader.finish()
  return entry
}

/** Whether two entries of one node describe different stores. */
export function isOtherStore(a: RosterEntry, b: RosterEntry): boolean {
  return a.storeId !== b.storeId && a.storeId !== '' && b.storeId !== ''
}

export function isPlausible(entry: RosterEntry, known: RosterEntry | undefined): boolean {
  return entry.generation <= (known?.generation ?? 0) + STEP_MAX && entry.revision <= (known?.revision ?? 0) + STEP_MAX
}

export class Entries {
  readonly #context: Context
  readonly #byNode = new Map<NodeId, RosterEntry>()
  /** The sum of the hashes of all entries. */
  digest: Hash64 = ZERO

  constructor(context: Context) {
    this.#context = context
  }

  get(node: NodeId): RosterEntry | undefined {
    return this.#byNode.get(node)
  }

  all(): RosterEntry[] {
    return [...this.#byNode.values()]
  }

  /** Returns whether the roster has changed. A full roster takes no further nodes. */
  set(entry: RosterEntry): boolean {
    const before = this.#byNode.get(entry.node)
    if (before ? this.isSame(before, entry) : this.#byNode.size >= this.#context.limits.membersMax) return false
    this.#byNode.set(entry.node, entry)
    this.digest = subtractHash(addHash(this.digest, this.#hash(entry)), before ? this.#hash(before) : ZERO)
    return true
  }

  isSame(a: RosterEntry, b: RosterEntry): boolean {
    return hashText(this.#hash(a)) === hashText(this.#hash(b))
  }

  /** Two stores in one generation have no order. The node itself decides, by starting the next generation. */
  isNewer(entry: RosterEntry, than: RosterEntry): boolean {
    if (entry.generation !== than.generation) return entry.generation > than.generation
    if (isOtherStore(entry, than)) return false
    if (entry.revision !== than.revision) return entry.revision > than.revision
    return entry.hasLeft === than.hasLeft ? hashText(this.#hash(entry)) > hashText(this.#hash(than)) : entry.hasLeft
  }

  #hash(entry: RosterEntry): Hash64 {
    return hash64(this.#context.hashKey, encodeRosterEntry(entry))
  }
}
