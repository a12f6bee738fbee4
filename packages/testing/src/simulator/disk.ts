/** A simulated disk. Writes are atomic and become durable after a delay. A crash randomly loses pending ones. */
import { openChange } from '@joinery/core'
import { isChange } from '@joinery/core/internal'
import type { IncarnationKey, IncarnationWrite, StoredIncarnation } from '@joinery/sync/replication'
import type { SeededRandom } from '../random.ts'

export interface StoredContent {
  readonly key: IncarnationKey
  readonly ended: boolean
  readonly parts: readonly Uint8Array[]
  readonly summary: string
}

/** The content of a disk at one moment. */
export type DiskImage = ReadonlyMap<string, StoredContent>

export class Disk {
  readonly #incarnations = new Map<string, StoredContent>()
  #out: IncarnationWrite[] = []
  /** The last dot stored as a change, per actor and incarnation. Used by the checkers. */
  readonly #durable = new Map<string, number>()

  incarnations(): StoredIncarnation[] {
    return [...this.#incarnations.values()].map(({ key, ended, summary }) => ({ ...key, ended, summary }))
  }

  read(key: IncarnationKey): Pick<StoredContent, 'parts'> & Partial<Pick<StoredContent, 'summary'>> {
    return this.#incarnations.get(nameOf(key)) ?? { parts: [] }
  }

  isEnded(key: IncarnationKey): boolean {
    return this.#incarnations.get(nameOf(key))?.ended ?? false
  }

  parts(key: IncarnationKey): readonly Uint8Array[] {
    return this.#incarnations.get(nameOf(key))?.parts ?? []
  }

  /** Registers a pending write. */
  begin(write: IncarnationWrite): void {
    this.#out.push(write)
  }

  /** Makes a pending write durable. */
  finish(write: IncarnationWrite): void {
    this.#out = this.#out.filter((each) => each !== write)
    this.#perform(write)
  }

  /** Discards a pending write. */
  fail(write: IncarnationWrite): void {
    this.#out = this.#out.filter((each) => each !== write)
  }

  /** Removes an incarnation without a tombstone. */
  drop(key: IncarnationKey): void {
    this.#incarnations.delete(nameOf(key))
    for (const name of this.#durable.keys()) if (name.endsWith(` ${nameOf(key)}`)) this.#durable.delete(name)
  }

  /** Simulates a power loss: each pending write is randomly persisted or lost. */
  crash(random: SeededRandom): void {
    for (const write of this.#out) if (random.below(2) === 0) this.#perform(write)
    this.#out = []
  }

  #perform({ document, incarnation, kind, parts, summary }: IncarnationWrite): void {
    const key = { document, incarnation }
    const before = kind === 'append' ? this.parts(key) : []
    this.#incarnations.set(nameOf(key), { key, ended: kind === 'end', parts: [...before, ...parts], summary })
    for (const part of parts) {
      if (!isChange(part)) continue
      const { actor, first, length } = openChange(part).header
      const name = `${actor} ${nameOf(key)}`
      this.#durable.set(name, Math.max(this.#durable.get(name) ?? 0, first + length - 1))
    }
  }

  /** Returns an actor's highest counter stored as a change (not in a snapshot) since the last restore. */
  reached(key: IncarnationKey, actor: string): number {
    return this.#durable.get(`${actor} ${nameOf(key)}`) ?? 0
  }

  /** Flips a random bit in a stored change or snapshot. Returns false if nothing is stored. */
  rot(random: SeededRandom): boolean {
    const incarnations = [...this.#incarnations.values()].filter(({ ended, parts }) => !ended && parts.length > 0)
    const incarnation = incarnations[random.below(Math.max(1, incarnations.length))]
    if (incarnation === undefined) return false
    const index = random.below(incarnation.parts.length)
    const parts = incarnation.parts.map((part, i) => (i === index ? flipped(part, random) : part))
    this.#incarnations.set(nameOf(incarnation.key), { ...incarnation, parts })
    return true
  }

  image(): DiskImage {
    return new Map(this.#incarnations)
  }

  /** Restores an image of this or another disk. */
  restore(image: DiskImage): void {
    this.#incarnations.clear()
    for (const [name, incarnation] of image) this.#incarnations.set(name, incarnation)
    this.#durable.clear()
    this.#out = []
  }
}

function flipped(part: Uint8Array, random: SeededRandom): Uint8Array {
  const copy = part.slice()
  const at = random.below(copy.length)
  copy[at] = (copy[at] as number) ^ (1 << random.below(8))
  return copy
}

function nameOf({ document, incarnation }: IncarnationKey): string {
  return `${incarnation}\n${document}`
}
