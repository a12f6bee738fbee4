/** Numbers the items of several parts consecutively. Each part starts at a multiple of 32, so bitmaps copy by word. */
import type { PackedPart } from '../packed/packed-part.ts'

export interface Member {
  readonly part: PackedPart
  /** The position in `members`. */
  readonly index: number
  /** The combined number of the part's item 0. */
  readonly offset: number
}

export class Numbering {
  readonly members: readonly Member[]
  /** The member that each group of 32 numbers belongs to. */
  readonly #owners: Member[] = []

  constructor(parts: readonly PackedPart[], lengthOf: (part: PackedPart) => number) {
    this.members = parts.map((part, index) => {
      const member = { part, index, offset: this.limit }
      for (let left = lengthOf(part); left > 0; left -= 32) this.#owners.push(member)
      return member
    })
  }

  /** All numbers are below this limit. */
  get limit(): number {
    return 32 * this.#owners.length
  }

  ownerOf(n: number): Member {
    return this.#owners[n >>> 5] as Member
  }
}
