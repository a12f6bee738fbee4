/** One pass over a node's deleted documents, which finds those whose tombstones are old enough to be removed. */
import { keyOfName } from '../documents/replica.ts'
import { readTombstone } from '../documents/tombstone.ts'
import type { IncarnationKey } from '../messages/messages.ts'
import { firstOf, incarnationsFrom, whenStored } from '../placement/replicas.ts'
import type { Site } from '../placement/site.ts'
import { gather } from '../placement/tasks.ts'
import { sumOfTombstones } from './facts.ts'
import { roundDocumentsMax } from './limits.ts'

/** The number of documents that are examined at once. More would delay the reads of users. */
const BATCH = 16

export class Expired {
  readonly #site: Site
  readonly #beforeMs: number
  /** The incarnations that have yet to be examined. */
  readonly #names: string[]

  constructor(site: Site, beforeMs: number) {
    this.#site = site
    this.#beforeMs = beforeMs
    this.#names = site.parts.documents.index.deletedNames()
  }

  /** Finds the documents for the next round. There are none once the pass is over. */
  next(then: (documents: string[]) => void, found: string[] = []): void {
    if (this.#names.length === 0 || found.length > roundDocumentsMax - BATCH) {
      then(found)
      return
    }
    const site = this.#site
    const documents = this.#names
      .splice(-BATCH)
      .map(keyOfName)
      .filter(({ document, incarnation }) => incarnation === site.options.firstIncarnation && this.#isUnused(document))
      .map(({ document }) => document)
    gather<string, boolean>(
      documents,
      (document, done) => this.#examine(document, done),
      (answers) => {
        found.push(...documents.filter((_, i) => answers[i]))
        site.delays.after(0, () => this.next(then, found))
      },
    )
  }

  #isUnused(document: string): boolean {
    const site = this.#site
    return site.owns(site.layout.shardOf(document)) && sumOfTombstones(site, document) !== undefined
  }

  #examine(document: string, then: (isExpired: boolean) => void): void {
    gather<IncarnationKey, boolean>(
      incarnationsFrom(this.#site, firstOf(this.#site, document)),
      (key, done) => this.#read(key, done),
      (answers) => then(!answers.includes(false)),
    )
  }

  /** A tombstone that does not list what it has seen must stay: a leftover copy would delete a new document. */
  #read(key: IncarnationKey, then: (isExpired: boolean) => void): void {
    whenStored(this.#site, key, (replica) => {
      const tombstone = replica?.tombstone && readTombstone(replica.tombstone)
      this.#site.delays.after(0, () => replica && this.#site.parts.documents.residents.release(replica))
      then(tombstone?.seen !== undefined && tombstone.timeMicros <= this.#beforeMs * 1000)
    })
  }
}
