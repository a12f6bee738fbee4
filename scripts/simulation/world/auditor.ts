/** Watches in whose name the server stores changes. */
import { isSnapshot } from '@joinery/core'
import type { Commit } from '@joinery/sync'
import { Violation } from '../oracle/judge.ts'
import type { Ledger } from '../oracle/ledger.ts'
import { type Mark, marksIn } from '../oracle/place.ts'
import { DOCUMENT } from './schema.ts'

const userIn = (attributes: string) => /"subject":"user:(\w+)"/.exec(attributes)?.[1]

export class Auditor {
  /** The users who may not write, according to an answer of the server. */
  readonly barred = new Set<string>()
  /** The user who first stored each mark. */
  readonly senders = new Map<Mark, string | undefined>()
  /** Set if a device without a copy has created the document anew, after the server had lost it. */
  anew: { readonly creator: string; readonly grantedSince: Set<string> } | undefined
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
      for (const mark of marksIn(Buffer.from(change).toString('latin1'))) {
        // A snapshot brings back the changes of all authors.
        if (!this.senders.has(mark)) this.senders.set(mark, isSnapshot(change) ? undefined : user)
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
    for (const [mark, sender] of this.senders) {
      const user = intentions.get(mark)?.edit.user
      if (sender && user && sender !== user) throw new Violation('unauthorized', `${sender} sent ${mark} of ${user}`)
    }
  }
}
