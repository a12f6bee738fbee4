/** Writes the content of a document into an empty one, as one change that refers to none of the source's changes. */
import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import { BareDoc, wholeParts } from '../document/bare-doc.ts'
import type { NewDocOptions } from '../document/doc-types.ts'
import type { FieldSpecs } from '../document/schema.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Register } from '../kernel/registers/register.ts'
import type { Writes } from '../kernel/repetition.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import { storeOrder } from '../rich/block-order.ts'
import { anchoring, textOf } from '../rich/copied-anchors.ts'
import { FormatWriter } from '../rich/format-writer.ts'
import { REMOVED } from '../rich/names.ts'
import { RichIndex } from '../rich/rich-index.ts'
import { richText } from '../rich/spec.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Text } from '../types/text.ts'
import { CopiedFormats } from './formats.ts'

type AnyDoc = BareDoc<FieldSpecs, JsonValue>

/** Replaces a plain value, set element or map key before it is written. */
type Convert = (value: JsonValue) => JsonValue

/** The content of a document at one moment. */
export class CopiedContent {
  readonly #source: AnyDoc
  /** The translation of each `formats` map in the current pass. */
  readonly #formats = new Map<Container, CopiedFormats>()

  /** @param scratch an actor that is used nowhere else. */
  constructor(source: AnyDoc, scratch: Actor) {
    this.#source = reload(source, scratch)
  }

  toJSON(): JsonValue {
    return this.#source.toJSON()
  }

  /** Returns what `writeTo` would make of an empty document, without changing it. */
  preview(target: AnyDoc, convert: Convert): JsonValue {
    const scratch = reload(target, target.actor)
    this.#write(this.#newRepetition(convert), scratch)
    return scratch.toJSON()
  }

  /** Writes the fields that `toJSON` shows. The change cannot be undone. Throws as `change` does. */
  writeTo(target: AnyDoc, convert?: Convert): void {
    const again = this.#newRepetition(convert)
    // A value may refer to a list element that is written after it. A rehearsal by the same actor reveals the new ids.
    this.#write(again, reload(target, target.actor))
    if (this.#storeOrders()) this.#write(again, reload(target, target.actor))
    this.#write(again, target)
  }

  #write(again: RepeatedEdits, target: AnyDoc): void {
    const after = this.#source
    // Times are kept, because they order the formats and attributes of rich text.
    const writes: Writes = {
      has: () => false,
      added: () => [],
      stamp: (register) => {
        const { parent, step } = register[$.place]
        return { timeMicros: this.#formatsIn(parent)?.times.get(`${step}`) ?? (register as Register).state.time }
      },
    }
    const before = reload(target, target.actor)
    this.#formats.clear()
    target.actor.clock.observe(after[$.replica].past.timeMicros)
    again.repeat(target, { before, after, fields: Object.keys(after.toJSON() as object), writes }, { undo: false })
  }

  #newRepetition(convert: Convert | undefined): RepeatedEdits {
    const skipsKey = (map: Container, key: string): boolean => this.#formatsIn(map)?.omitted.has(key) === true
    const transfer: typeof anchoring.transfer = ({ from, to, key }, value) =>
      this.#formatsIn(from)?.translate(key, value, textOf(to) as Text) ?? value
    const rename = convert && ((json: string) => JSON.stringify(convert(JSON.parse(json) as JsonValue)))
    return new RepeatedEdits({ skipsKey, anchoring: { ...anchoring, transfer }, rename })
  }

  #formatsIn(map: Container | undefined): CopiedFormats | undefined {
    const text = textOf(map)
    if (!map || !text) return undefined
    const formats = this.#formats.get(map) ?? new CopiedFormats(text, map as OrMap)
    this.#formats.set(map, formats)
    return formats
  }

  /**
   * Blocks that were inserted concurrently may show in another order than they are stored. The copy has no concurrent
   * insertions, so this writes that order as moves. Returns whether there were any.
   */
  #storeOrders(): boolean {
    const change = this.#source.change(() => {
      for (const [map, { times }] of this.#formats) {
        if (times.size === 0) continue
        const { parts } = richText().handle(map[$.place].parent as Container)
        storeOrder(new FormatWriter(RichIndex.of(parts), parts.formats, parts.newId, (name) => name === REMOVED))
      }
    })
    return change !== undefined
  }
}

/** Returns a scratch document with the content of `doc`. */
function reload(doc: AnyDoc, actor: Actor): AnyDoc {
  const { schema, site, incarnation } = doc[$.replica]
  const options = { actor, incarnation, types: site.types, keepUnknownTypes: true, schema }
  return new BareDoc(options as NewDocOptions<FieldSpecs>).resume(wholeParts(doc as BareDoc))
}
