/** A node's durable epoch and promise. A new value takes effect only once it is stored. */
import type { Site } from '../placement/site.ts'
import type { EpochRecord } from './ports.ts'

export class Epochs {
  readonly #site: Site
  #record: EpochRecord
  #pending: { readonly record: EpochRecord; readonly onStored: () => void } | undefined

  constructor(site: Site, record: EpochRecord = { epoch: 0, promised: 0 }) {
    this.#site = site
    this.#record = record
    site.parts.documents.index.epoch = record.epoch
  }

  get current(): number {
    return this.#record.epoch
  }

  get promised(): number {
    return this.#record.promised
  }

  get isStoring(): boolean {
    return this.#pending !== undefined
  }

  /** Must not be called while `isStoring`. */
  store(change: Partial<EpochRecord>, onStored: () => void): void {
    const record = { ...this.#record, ...change }
    this.#pending = { record, onStored }
    this.#site.outputs.push({ type: 'store-epoch', record })
  }

  stored(): void {
    const pending = this.#pending
    if (pending === undefined) return
    this.#pending = undefined
    this.#record = pending.record
    this.#site.parts.documents.index.epoch = pending.record.epoch
    pending.onStored()
  }
}
