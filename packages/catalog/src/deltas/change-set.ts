/**
 * The set of changes that a consumer has received or acknowledged. For each shard and author it stores a contiguous
 * prefix of counters, plus individual changes beyond it, because acknowledgements arrive in any order.
 */
import { type ActorId, VersionVector } from '@joinery/core'
import { type Shard, shards } from '../model/shards.ts'

/** One change, or all changes contained in a snapshot of a shard. */
export type ChangeRange =
  | { readonly shard: Shard; readonly actor: string; readonly first: number; readonly last: number }
  | { readonly shard: Shard; readonly clock: Readonly<Record<string, number>> }

interface Author {
  prefix: number
  /** Changes beyond the contiguous prefix, as a map from first counter to last counter. */
  readonly beyond: Map<number, number>
}

/** Per shard and author: the end of the contiguous prefix, then the first and last counter of each later change. */
export type ChangeSetJson = Readonly<Record<Shard, Readonly<Record<string, readonly number[]>>>>

export class ChangeSet {
  readonly #shards = new Map<Shard, Map<string, Author>>()

  /** Restores a set from the output of `toJSON`. Throws a `TypeError` for malformed input. */
  static of(json: ChangeSetJson): ChangeSet {
    const set = new ChangeSet()
    for (const [shard, authors] of Object.entries(json)) {
      if (!shards.includes(shard)) throw new TypeError(`${shard} is not a shard of the catalog`)
      for (const [actor, [prefix = 0, ...beyond]] of Object.entries(authors)) {
        const author = set.#author(shard, actor)
        author.prefix = prefix
        for (let i = 0; i + 1 < beyond.length; i += 2) author.beyond.set(beyond[i] as number, beyond[i + 1] as number)
      }
    }
    return set
  }

  add(range: ChangeRange): void {
    const { shard } = range
    if ('clock' in range) {
      for (const [actor, counter] of Object.entries(range.clock)) this.#advance(this.#author(shard, actor), counter)
      return
    }
    const { actor, first, last } = range
    const author = this.#author(shard, actor)
    if (first === author.prefix + 1) this.#advance(author, last)
    else if (first > author.prefix) author.beyond.set(first, last)
  }

  /** Adds all changes of another set. */
  join(other: ChangeSet): void {
    for (const [shard, authors] of other.#shards) {
      for (const [actor, { prefix, beyond }] of authors) {
        const author = this.#author(shard, actor)
        this.#advance(author, prefix)
        for (const [first, last] of beyond) this.add({ shard, actor, first, last })
      }
    }
  }

  has(shard: Shard, actor: string, first: number): boolean {
    const author = this.#shards.get(shard)?.get(actor)
    return author !== undefined && (first <= author.prefix || author.beyond.has(first))
  }

  /** Returns each author's contiguous prefix in a shard as a version vector. */
  vector(shard: Shard): VersionVector {
    const authors = this.#shards.get(shard) ?? []
    return new VersionVector([...authors].map(([actor, { prefix }]) => [actor as ActorId, prefix]))
  }

  toJSON(): ChangeSetJson {
    const written = [...this.#shards].map(([shard, authors]) => {
      const each = [...authors].map(([actor, { prefix, beyond }]) => [actor, [prefix, ...[...beyond].flat()]])
      return [shard, Object.fromEntries(each)]
    })
    return Object.fromEntries(written) as ChangeSetJson
  }

  #author(shard: Shard, actor: string): Author {
    let authors = this.#shards.get(shard)
    if (authors === undefined) {
      authors = new Map()
      this.#shards.set(shard, authors)
    }
    let author = authors.get(actor)
    if (author === undefined) {
      author = { prefix: 0, beyond: new Map() }
      authors.set(actor, author)
    }
    return author
  }

  #advance(author: Author, counter: number): void {
    author.prefix = Math.max(author.prefix, counter)
    for (const [first, last] of [...author.beyond].sort(([a], [b]) => a - b)) {
      if (first > author.prefix + 1) break
      author.prefix = Math.max(author.prefix, last)
      author.beyond.delete(first)
    }
  }
}
