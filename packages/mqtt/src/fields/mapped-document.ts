/** One open document: decides when to publish, write, store and discard. */
import type { DocStatus, OpenDoc } from '@joinery/client'
import { allTypes } from '@joinery/core'
import { mqttLimits } from '../limits.ts'
import type { Rule } from '../map/rule.ts'
import { schemaOf } from '../map/schema.ts'
import { Baseline } from './baseline.ts'
import { Commands } from './commands.ts'
import type { Context } from './context.ts'
import { Incoming } from './incoming.ts'
import { Outgoing } from './outgoing.ts'

export class MappedDocument {
  readonly incoming: Incoming
  readonly outgoing: Outgoing
  readonly #context: Context
  readonly #doc: OpenDoc
  readonly #baseline: Baseline
  readonly #commands = new Commands()
  /** Loading or discarding, during which the document is left alone. */
  #task: Promise<void> | undefined
  #saving: Promise<void> | undefined
  /** Cached, because `doc.status` is computed on each read. */
  #status: DocStatus
  #unsavedChanges = 0
  #flushedMs = performance.now()
  #savedMs = 0
  #retriedMs = 0
  #lastError: unknown

  constructor(context: Context, id: string, rules: readonly Rule[]) {
    this.#context = context
    this.#doc = context.client.open(id, schemaOf(rules), { types: allTypes })
    this.#status = this.#doc.status
    this.#doc.onStatus(() => {
      this.#status = this.#doc.status
    })
    this.#baseline = new Baseline(context, id)
    const outgoing = rules.filter((rule) => rule.isOutgoing)
    this.incoming = new Incoming(context, this.#doc, this.#baseline, this.#commands, outgoing)
    this.outgoing = new Outgoing(context, this.#doc, this.#baseline, this.#commands, outgoing)
    this.#pauseFor(this.#baseline.load().finally(() => this.#doc.ready))
  }

  get isRefused(): boolean {
    return this.#status.connection === 'refused'
  }

  isIdle(nowMs: number): boolean {
    if (nowMs - this.#flushedMs < mqttLimits.idleMsMax || this.#saving || this.#baseline.isDirty) return false
    return this.incoming.size === 0 && this.#doc.status.pending === 0
  }

  tick(nowMs: number): void {
    if (this.#task) return
    const { refused, pending, lastError } = this.#status
    if (refused > 0) {
      this.#pauseFor(this.#discard())
      return
    }
    if (lastError && lastError !== this.#lastError) this.#failed(lastError)
    this.#lastError = lastError
    if (this.isRefused) this.#retry(nowMs)
    if (pending === 0) this.#unsavedChanges = 0
    // A payload repeats its other members, so those must first take in what devices changed during an outage.
    if (this.outgoing.isRestoring && this.incoming.flush('old')) this.#unsavedChanges += 1
    this.outgoing.flush()
    const delayMs = Math.min(this.#unsavedChanges * mqttLimits.batchMs, mqttLimits.batchMsMax)
    this.#write(nowMs, delayMs)
    if (this.#baseline.isDirty && nowMs - this.#savedMs >= mqttLimits.retryMs) this.#saving ??= this.#save()
  }

  /** Writes what is waiting, and resolves when a connected server has stored it. */
  async drain(isOnline: boolean): Promise<void> {
    await this.#task
    await this.#saving
    this.incoming.dropConfirmations()
    this.#commands.clear()
    this.#writeAll()
    do {
      if (this.#baseline.isDirty) await this.#save()
      if (isOnline) await this.#doc.saved().catch(this.#failed)
      // Totals wait until the earlier changes are saved.
    } while (this.#writeAll())
  }

  close(): void {
    this.incoming.close()
    this.#doc.close().catch(this.#failed)
  }

  /** Writes all values that are due. Returns whether there were any. */
  #writeAll(): boolean {
    const { size } = this.incoming
    for (let before = Infinity; this.incoming.size < before; this.#write(performance.now(), 0))
      before = this.incoming.size
    return this.incoming.size < size
  }

  #write(nowMs: number, delayMs: number): void {
    // These values were sent before the device could know of the edit.
    for (const key of this.outgoing.sending) this.incoming.drop(key)
    if (this.incoming.size === 0 || nowMs - this.#flushedMs < delayMs) return
    this.#flushedMs = nowMs
    if (this.incoming.flush()) this.#unsavedChanges += 1
  }

  async #save(): Promise<void> {
    await this.#baseline.save(this.#doc.durable()).catch(this.#failed)
    this.#savedMs = performance.now()
    this.#saving = undefined
  }

  /** A refused change would block all later ones. */
  async #discard(): Promise<void> {
    const { id, refused } = this.#doc
    this.#context.report.fail('refused', refused.list[0] ?? 'refused', { document: id })
    this.#context.glitches.forget(id)
    await this.outgoing.withoutPublishing(() => refused.discard())
  }

  /** The client does not notice by itself that a deleted document has been created again. */
  #retry(nowMs: number): void {
    if (nowMs - this.#retriedMs < mqttLimits.refusedRetryMs) return
    this.#retriedMs = nowMs
    this.#doc.refused.retry().catch(this.#failed)
  }

  #pauseFor(task: Promise<void>): void {
    this.#task = task.catch(this.#failed).then(() => {
      this.#task = undefined
    })
  }

  readonly #failed = (error: unknown): void =>
    this.#context.report.fail('syncErrors', error, { document: this.#doc.id })
}
