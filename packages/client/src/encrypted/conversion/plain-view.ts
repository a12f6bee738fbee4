/** Shows a plain document whose id is among the encrypted ones. Nobody has signed it, so it is only for reading. */
import { CoreError, type FieldSpecs, HybridClock } from '@joinery/core'
import { type BareDoc, loadBareDoc, wholeParts } from '@joinery/core/internal'
import { weightOf } from '../content/replay.ts'
import type { Bridge } from '../document/bridge.ts'

export class PlainView<S extends FieldSpecs> {
  /** Undefined unless the application has asked for plain documents, and this is one. */
  doc: BareDoc<S> | undefined
  readonly #bridge: Bridge<S>
  #shown: { readonly carrier: object; readonly weight: number } | undefined

  constructor(bridge: Bridge<S>) {
    this.#bridge = bridge
  }

  /** Follows the carrier, which has the plain fields in place of envelopes. */
  update(): void {
    const { carrier, keyring, options, state } = this.#bridge
    const isPlain = keyring.options.readPlain === true && state === 'not-encrypted'
    const weight = isPlain ? weightOf({ version: carrier.doc.version() }) : 0
    const now = weight > 0 ? { carrier: carrier.doc, weight } : undefined
    if (now?.carrier === this.#shown?.carrier && now?.weight === this.#shown?.weight) return
    this.#shown = now
    this.doc = now && this.#load()
    options.onChange({ origin: 'reset', patches: [] })
  }

  #load(): BareDoc<S> | undefined {
    const { context, schema, types } = this.#bridge.options
    const actor = { id: context.drawActorId(), clock: new HybridClock(context.clock.nowMs) }
    try {
      const parts = wholeParts(this.#bridge.carrier.doc)
      return loadBareDoc(parts, { schema, actor, keepUnknownTypes: true, ...(types && { types }) })
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
      this.#bridge.error = error
      return undefined
    }
  }
}
