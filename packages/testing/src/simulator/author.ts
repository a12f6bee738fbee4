/** Writes changes as one actor, without a node. Copy an `Author` to fork its history, as a malicious node would. */
import { type Actor, Doc, openChange } from '@joinery/core'
import { changeDigest, type IncarnationKey, type Signing, sealOf } from '@joinery/sync/replication'

/** The identity and starting point of an `Author`. */
export interface AuthorOptions {
  /** The identity and clock with which local changes are made. */
  readonly actor: Actor
  /** The document, and its incarnation, to write to. */
  readonly incarnation: IncarnationKey
  /** Absent for unsigned changes. */
  readonly signing?: Signing
  /** Existing changes, in causal order. */
  readonly changes?: readonly Uint8Array[]
}

/** Writes changes as one actor, without a node. Copy an `Author` to fork its history, as a malicious node would. */
export class Author {
  /** The initial and newly written changes, in causal order. */
  readonly changes: Uint8Array[]
  readonly #options: AuthorOptions
  readonly #doc: Doc

  constructor(options: AuthorOptions) {
    const { actor, incarnation, signing, changes = [] } = options
    this.#options = options
    this.changes = [...changes]
    this.#doc =
      changes.length === 0 ? new Doc({ actor, incarnation: incarnation.incarnation }) : Doc.load(changes, { actor })
    if (signing !== undefined) this.#doc.sealWith(sealOf(signing, incarnation, () => this.#head(signing)))
  }

  /** The identity and clock with which this author writes. */
  get actor(): Actor {
    return this.#options.actor
  }

  /** Returns the digest of this actor's last change. */
  #head(signing: Signing): Uint8Array | undefined {
    const { actor, incarnation } = this.#options
    const last = this.changes.map((bytes) => openChange(bytes)).findLast(({ header }) => header.actor === actor.id)
    return last && changeDigest(signing, incarnation, last)
  }

  /** Returns a copy with the same actor and history. Writing to both creates a fork. */
  copy(): Author {
    return new Author({ ...this.#options, changes: this.changes })
  }

  /** Makes one change, and appends it to `changes` unless it had no effect. */
  write(mutate: (doc: Doc) => void): this {
    const bytes = this.#doc.change(() => mutate(this.#doc))
    if (bytes !== undefined) this.changes.push(bytes.slice())
    return this
  }

  /** Encodes the author's whole document. */
  snapshot(): Uint8Array {
    return this.#doc.snapshot()
  }
}
