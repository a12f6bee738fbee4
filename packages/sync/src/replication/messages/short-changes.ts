/**
 * A compact encoding for pushed changes. Each refers to its author's previous change, which the receiver nearly always
 * has, and omits the document and actor names. References are content checksums, so it does not matter who sent the
 * previous change or in what order.
 *
 *     per change:  size  form
 */
import { CoreError, type KnownChange, KnownChanges, Reader, Writer } from '@joinery/core'
import { isChange } from '@joinery/core/internal'
import { ReplicationError } from '../errors.ts'
import { type HashKey, hash64 } from '../hash64.ts'
import { replicationLimits } from '../limits.ts'
import { key } from './codecs.ts'
import type {
  ChangesMessage,
  EngineMessage,
  IncarnationChanges,
  IncarnationKey,
  ShortChangesMessage,
} from './messages.ts'

/** Leading byte of an entry that holds a document key and an unshortened change. */
const WHOLE = 1

/** Maximum number of cached document key hashes. */
const PLACES_MAX = 1_024

/** Size of the buffers that restored changes share, since allocating one each would dominate the cost. */
const SLAB_BYTES = 4_096

interface Place extends IncarnationKey {
  readonly hash: number
}

type Known = KnownChange<Place>

export class ShortChanges {
  readonly #known = new KnownChanges<Place>()
  readonly #places = new Map<string, Place>()
  readonly #hashKey: HashKey
  readonly #restored = new Writer(0)

  constructor(hashKey: HashKey) {
    this.#hashKey = hashKey
  }

  /** Processes an incoming message, restoring short changes if possible. Throws `REPLICATION_MALFORMED`. */
  received(message: EngineMessage): EngineMessage {
    if (message.kind === 'changes') this.learn(message.lives)
    return message.kind === 'short-changes' ? (this.restore(message) ?? message) : message
  }

  /** Remembers changes that were sent in full, so that later ones can refer to them. */
  learn(incarnations: readonly IncarnationChanges[]): void {
    for (const incarnation of incarnations) {
      const place = this.#placeOf(incarnation)
      for (const part of incarnation.parts) this.#learn(part, place)
    }
  }

  #placeOf({ document, incarnation }: IncarnationKey): Place {
    const known = this.#places.get(document)
    if (known?.incarnation === incarnation) return known
    const writer = Writer.take()
    key.write(writer, { document, incarnation })
    const place = { document, incarnation, hash: hash64(this.#hashKey, writer.bytes, writer.length).low }
    writer.release()
    if (this.#places.size === PLACES_MAX) this.#places.clear()
    this.#places.set(document, place)
    return place
  }

  #learn(part: Uint8Array, place: Place): Known | undefined {
    if (!isChange(part)) return undefined
    try {
      return this.#known.learn(part, place)
    } catch (error) {
      // Ignore a malformed change here: the document will refuse it and report the error.
      if (error instanceof CoreError) return undefined
      throw error
    }
  }

  /** Encodes a push in short form and remembers its changes. Returns undefined if none of them gets shorter. */
  shorten({ push, hops, told, foreign, lives }: ChangesMessage): ShortChangesMessage | undefined {
    const writer = Writer.take()
    let before: Known | undefined
    let isShorter = false
    let check = 0
    for (const incarnation of lives) {
      // Tombstones have no short form, and are too rare to need one.
      if (incarnation.ended) return undefined
      const place = this.#placeOf(incarnation)
      for (const part of incarnation.parts) {
        const start = writer.length
        writer.byte(0)
        const known = this.#learn(part, place)
        if (known !== undefined && this.#known.write(writer, part, known, before)) {
          isShorter = true
          check = checkWith(check, place, known)
        } else {
          writer.byte(WHOLE)
          key.write(writer, place)
          writer.append(part)
        }
        writer.prefix(start, start + 1, writer.length - start - 1)
        before = known
      }
    }
    const changes = writer.finish()
    writer.release()
    return isShorter ? { kind: 'short-changes', push, hops, told, foreign, check, changes } : undefined
  }

  /** Restores the original push. Returns undefined if it refers to unknown changes. Throws `REPLICATION_MALFORMED`. */
  restore(message: ShortChangesMessage): ChangesMessage | undefined {
    try {
      return this.#restore(message)
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
      throw new ReplicationError('REPLICATION_MALFORMED', error.message, { cause: error })
    }
  }

  #restore({ push, hops, told, foreign, check, changes }: ShortChangesMessage): ChangesMessage | undefined {
    const writer = this.#restored
    if (writer.length >= writer.bytes.length / 2) {
      writer.bytes = new Uint8Array(SLAB_BYTES)
      writer.length = 0
    }
    const reader = new Reader(changes)
    const begin = writer.length
    const lives: Restored[] = []
    let before: Known | undefined
    let sum = 0
    while (reader.remaining > 0) {
      const { end } = reader
      const size = reader.count()
      reader.end = reader.at + size
      if (reader.bytes[reader.at] === WHOLE) {
        reader.skip(1)
        const place = this.#placeOf(key.read(reader))
        const part = reader.view(reader.remaining)
        before = this.#learn(part, place)
        add(lives, place, part)
      } else {
        const from = writer.length
        before = this.#known.read(reader, writer, before)
        if (before === undefined) return undefined
        sum = checkWith(sum, before.place, before)
        add(lives, before.place, writer.bytes.subarray(from, writer.length))
      }
      reader.end = end
      if (writer.length - begin > replicationLimits.inflatedBytesMax) reader.invalid('expanded changes are too large')
    }
    return sum === check ? { kind: 'changes', push, hops, cause: 'live', told, foreign, more: false, lives } : undefined
  }
}

interface Restored extends IncarnationChanges {
  readonly parts: Uint8Array[]
}

/** Appends a part, grouping consecutive parts of the same document. */
function add(lives: Restored[], { document, incarnation }: Place, part: Uint8Array): void {
  const last = lives.at(-1)
  if (last?.document === document && last.incarnation === incarnation) last.parts.push(part)
  else lives.push({ document, incarnation, ended: false, parts: [part] })
}

/** Adds a change to the push's checksum. The checksum detects 32-bit references that resolve to the wrong change. */
function checkWith(sum: number, { hash }: Place, { change }: Known): number {
  return Math.imul(sum ^ hash ^ change.check, 0x9e37_79b1) >>> 0
}
