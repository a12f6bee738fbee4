/** Warns when a device holds document data that this store has lost, so that the operator can allow recovery. */
import type { DocumentHead, DocumentKey, Principal } from '@joinery/sync'
import { grantsOf, suspendedOf } from '../documents/attributes.ts'
import { labelOf, nameOf } from '../documents/document-name.ts'
import { ownNameOf } from '../permissions/who.ts'

const REPORTED_MAX = 10_000

const ADVICE = {
  changes: "only an owner's device can recover changes made by other users",
  'an incarnation': 'the two incarnations cannot be merged: see doc.refused on the device',
  'a migration': 'the document was migrated again: see doc.refused on the device',
  'a copy': 'unless the person was removed, grant them a role, or add a rule for this id if the document is missing',
} as const

export interface Loss {
  readonly what: keyof typeof ADVICE
  readonly principal: Principal
  /** Whether the device claims to have been an owner. */
  readonly owns?: boolean | undefined
}

const holderOf = (principal: Principal): string => ownNameOf(principal) ?? `node:${principal.node}`

export class LossReports {
  readonly #reported = new Set<string>()
  readonly #onWarning: ((message: string, cause: unknown) => void) | undefined

  constructor(onWarning: ((message: string, cause: unknown) => void) | undefined) {
    this.#onWarning = onWarning
  }

  /** Logs once for each document, cause and person. */
  report(key: DocumentKey, { what, principal, owns }: Loss): void {
    const who = holderOf(principal)
    const found = `a device has ${what} of ${labelOf(key)} that this store lacks, probably because of a restore`
    const holder = `the device belongs to ${who}${owns ? ', who claims to have been an owner' : ''}`
    this.#warn(key, `${found}; ${holder}`, ADVICE[what])
  }

  /** Logs a device's claim to have owned a document, if the document was recovered without an owner. */
  claimed(head: DocumentHead, principal: Principal): void {
    if (suspendedOf(head) === undefined || Object.values(grantsOf(head) ?? {}).includes('owner')) return
    const found = `${labelOf(head.key)} has no owner; a device of ${holderOf(principal)} claims previous ownership`
    this.#warn(head.key, found, 'if the claim is true, assign the owner with joinery access reopen --grant')
  }

  #warn(key: DocumentKey, message: string, advice: string): void {
    const name = `${nameOf(key)} ${message}`
    if (this.#reported.has(name)) return
    if (this.#reported.size === REPORTED_MAX) this.#reported.clear()
    this.#reported.add(name)
    this.#onWarning?.(message, new Error(advice))
  }
}
