/** Watches in whose name the server stores changes. */
import { isSnapshot } from '@joinery/core'
import type { Commit } from '@joinery/sync'
import { Violation } from '../oracle/judge.ts'
import type { Ledger } from '../oracle/ledger.ts'
import { type Mark, marksIn } from '../oracle/place.ts'
import { DOCUMENT } from './schema.ts'

const userIn = (attributes: string) => /"subject":"user:(\w+)"/.exec(attributes)?.[1]

/** The fields in which the name of a record is also its key. */
const KEYED = new Set<string | undefined>(['map', 'graph'])

export class Auditor {
  /** The users who may not write, according to an answer of the server. */
  readonly barred = new Set<string>()
  /** The user who first stored each mark. */
  readonly senders = new Map<Mark, string | undefined>()
  /** Set if a device without a copy has created the document anew, after the server had lost it. */
  anew: { readonly creator: string; readonly grantedSince: Set<string> } | undefined
  /** The user who first stored each mark as both key and name. Any edit of the record has the key alone. */
  readonly #namers = new Map<Mark, string | undefined>()
  readonly #incarnations = new Map<string, Auditor['anew']>()
  #intruder: string | undefined

  committed({ key, kind, incarnation, entries }: Commit): void {
    if (key.id !== DOCUMENT) return
    if (kind === 'begin') {
      const isNew = this.#incarnations.size > 0 && !this.#incarnations.has(incarnation)
      const creator = entries.map(({ attributes }) => userIn(attributes)).find(Boolean)
      this.anew = isNew && creator ? { creator, grantedSince: new Set() } : this.#incarnations.get(incarnation)
      this.#incarnations.set(incarnation, this.anew)
    }
    for (const { change, attributes } of entries) {
      const user = userIn(attributes)
      if (user !== undefined && this.barred.has(user)) this.#intruder ??= user
      // A snapshot brings back the changes of all authors.
      const sender = isSnapshot(change) ? undefined : user
      const found = new Set<Mark>()
      for (const mark of marksIn(Buffer.from(change).toString('latin1'))) {
        const known = found.has(mark) ? this.#namers : this.senders
        if (!known.has(mark)) known.set(mark, sender)
        found.add(mark)
      }
    }
  }

  /** Notes a grant by the operator or by an owner's device. */
  granted(user: string): void {
    this.barred.delete(user)
    this.anew?.grantedSince.add(user)
  }

  check({ intentions }: Ledger): void {
    if (this.#intruder !== undefined) throw new Violation('unauthorized', `${this.#intruder} wrote without a role`)
    for (const [mark, { edit, target }] of intentions) {
      const isKey = target.path.length === 1 && KEYED.has(target.path[0])
      const [sender, user] = [(isKey ? this.#namers : this.senders).get(mark), edit.user]
      if (sender && user && sender !== user) throw new Violation('unauthorized', `${sender} sent ${mark} of ${user}`)
    }
  }
}
