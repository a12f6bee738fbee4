/**
 * Maps in which removing a container removes only its presence. Undo or a concurrent edit shows it again, whole.
 *
 * Each value that has been removed has a generation, which is a plain write in a second table. Removal makes it odd.
 * Creating the key again resets the content and makes it even. Undo thus knows whether its content is still there.
 */
import type { JsonValue } from '../codec/json.ts'
import { type Container, type Decoder, type Encoder, type Inverse, isOwn, unrecorded } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import * as $ from '../kernel/members.ts'
import { emptyPart } from '../kernel/parts.ts'
import type { KeyedWrites } from '../kernel/registers/keyed-writes.ts'
import type { WritesDelta } from '../kernel/registers/writes-delta.ts'
import { type ContainerCopy, hasContent, markSharedEdit } from '../kernel/shared-edit-marks.ts'
import type { OrMap } from '../types/or-map.ts'
import { isRegister } from '../types/registers.ts'
import type { Slot } from '../types/slots.ts'
import { hasExtension, skipExtension } from './extension.ts'
import { encodedSize, type Hidden, type Hiding, hidden } from './hidden.ts'
import { hiddenChild, ifUnlocked, lock } from './hidden-undo.ts'
import { secondsOf } from './marks.ts'

/** The undo record of a removal: the generation of each hidden type, then the record that format 1 has. */
type Showing = readonly [does: 'show', generations: readonly (readonly [tag: number, generation: number])[], ...Inverse]

const isPresent = (slot: Slot | undefined): boolean => slot !== undefined && slot.state.dot !== 0

export function revocableMap(Base: typeof OrMap): unknown {
  return class RevocableMap extends Base implements Hiding {
    /** The generations, by the type of the value. */
    #tables: Map<number, KeyedWrites> | undefined
    /** The types whose table belongs in the next delta. */
    #edited: Set<number> | undefined
    /** The generations that the running undo expects. */
    #expected: Map<number, number> | undefined

    /** Importing this class would add it to pages that have no map. */
    #Table(): typeof KeyedWrites {
      return this.plain.constructor as typeof KeyedWrites
    }

    #table(tag: number): KeyedWrites {
      this.#tables ??= new Map()
      if (!this.#tables.has(tag)) this.#tables.set(tag, new (this.#Table())())
      return this.#tables.get(tag) as KeyedWrites
    }

    #edit(tag: number): KeyedWrites {
      this.#edited ??= new Set()
      this.#edited.add(tag)
      return this.#table(tag)
    }

    #generation({ key, tag }: Slot): number {
      const writes = this.#tables?.get(tag)?.live(key) ?? []
      return writes.reduce((most, { value }) => Math.max(most, typeof value === 'number' ? value | 0 : 0), 0)
    }

    #setGeneration({ key, tag }: Slot, generation: number): void {
      const table = this.#edit(tag)
      table.set(this[$.place].site, key, table.head(key), generation, undefined)
    }

    protected override [$.keepsContent](slot: Slot): boolean {
      return this.#generation(slot) % 2 === 1
    }

    /** For the type of an absent value, resets what is hidden. `open` does that before it creates the key again. */
    protected override [$.removeKey](key: string, tag?: number): void {
      const { format, inverses = [] } = this[$.place].site
      const slots =
        format === 2 ? this.slots.of(key).filter((slot) => slot.child && slot.tag === (tag ?? slot.tag)) : []
      const generations: [number, number][] = []
      for (const slot of slots) {
        const generation = this.#generation(slot) | 1
        if (isPresent(slot)) {
          this.#setGeneration(slot, generation)
          generations.push([slot.tag, generation])
        } else if (tag !== undefined && this[$.keepsContent](slot)) this.#setGeneration(slot, generation + 1)
      }
      super[$.removeKey](key, tag)
      const noted = generations.length > 0 && inverses.pop()
      if (noted) inverses.push([this, ['show', generations, ...noted[1]]])
    }

    override [$.revert](inverse: Inverse): void {
      if (inverse[0] === 'show') {
        const [, generations, ...restoration] = inverse as unknown as Showing
        this.#expected = new Map(generations)
        try {
          super[$.revert](restoration)
        } finally {
          this.#expected = undefined
        }
      } else if (this.#hidesAgain(inverse)) {
        const value = this[$.findTyped](inverse[1] as string, inverse[2] as number)
        if (value !== undefined) this[$.removeChild](value)
      } else super[$.revert](inverse)
    }

    [hiddenChild](key: string, tag: number): Container | undefined {
      const slot = this.slots.get(key, tag)
      return slot && !isPresent(slot) && this[$.keepsContent](slot) ? slot.child : undefined
    }

    override [$.childAt](key: string, tag: number): Container | undefined {
      return this[$.find](key, tag) ?? ifUnlocked(this[hiddenChild](key, tag))
    }

    override [$.childTouched](child: Container): void {
      if (this.#tables && ifUnlocked(child))
        this.slots.enqueue(this.slots.get(child[$.place].step as string, child[$.tag]) as Slot)
      else super[$.childTouched](child)
    }

    /** Redo hides exactly what undo has shown. Edits by others stay in the hidden value. */
    #hidesAgain([does, key]: Inverse): boolean {
      const { format, joint } = this[$.place].site
      return format === 2 && does === 'disappear' && joint?.isRedoing === true && !this.observer?.keeps?.(key as string)
    }

    override [$.spared](inverse: Inverse): readonly string[] {
      return this.#hidesAgain(inverse) ? [] : super[$.spared](inverse)
    }

    protected override [$.pasteKey](key: string, copy: ContainerCopy): void {
      const [tag, , isShared] = copy
      const slot = this.slots.get(key, tag)
      if (slot?.child) lock(slot.child)
      if (slot?.child && this[$.keepsContent](slot) && hasContent(slot.child)) {
        if (this.#expected?.get(tag) === this.#generation(slot)) {
          slot.child[$.touch]()
          if (isShared) markSharedEdit(slot.child)
          return
        }
        if (!isPresent(slot)) this[$.removeChild](slot.child)
      }
      super[$.pasteKey](key, copy)
    }

    [hidden](only?: string): Hidden[] {
      const { slots } = this
      return [...(this.#tables ?? [])].flatMap(([tag, table]) =>
        (only === undefined ? table.keys() : [only])
          .filter((key) => table.has(key) && !isPresent(slots.get(key, tag)))
          .map((key) => ({
            seconds: secondsOf(table.winner(key)?.time ?? 0),
            bytes: () => key.length + encodedSize(slots.get(key, tag)?.child),
            purge: () => {
              this.#edit(tag).remove(this[$.place].site, key)
              unrecorded(this, () => this[$.removeKey](key, tag))
            },
          })),
      )
    }

    /** Inside a deleted record, a reset is part of purging or replacing that record. */
    override [$.reset](): void {
      super[$.reset]()
      if (this.#tables && !this[$.shows]()) for (const each of this[hidden]()) each.purge()
    }

    #filled(): [number, KeyedWrites][] {
      return [...(this.#tables ?? [])].filter(([, table]) => !table.isBottom(this[$.place].site))
    }

    override isBottom(): boolean {
      return super.isBottom() && this.#filled().length === 0
    }

    override [$.mentions](actor: number): boolean {
      return super[$.mentions](actor) || this.#filled().some(([, table]) => table.mentions(this[$.place].site, actor))
    }

    override [$.clear](): void {
      super[$.clear]()
      this.#tables = undefined
      this.#edited = undefined
    }

    override [$.writePending](out: Encoder): void {
      super[$.writePending](out)
      if (this.#edited === undefined) return
      for (const tag of this.#edited) {
        out.writer.byte(tag)
        this.#table(tag).writePending(out)
      }
      this.#edited = undefined
    }

    protected override [$.writeContent](out: Encoder): void {
      super[$.writeContent](out)
      for (const [tag, table] of this.#filled().sort(([a], [b]) => a - b)) {
        out.writer.byte(tag)
        table.writeState(out)
      }
    }

    override [$.pass](input: Decoder): boolean {
      return skipExtension(input, super[$.pass](input))
    }

    override [$.jsonIn](input: Decoder): JsonValue | undefined {
      return skipExtension(input, super[$.jsonIn](input))
    }

    protected override [$.readContent](input: Decoder): Apply {
      const apply = super[$.readContent](input)
      if (!hasExtension(input) && !(input.context && this.#tables)) return apply
      const deltas = new Map<number, WritesDelta>()
      while (hasExtension(input)) {
        const tag = input.reader.byte()
        if (deltas.has(tag) || isRegister(tag)) input.reader.invalid('unexpected type')
        deltas.set(tag, this.#Table().read(input))
      }
      for (const tag of (input.context && this.#tables?.keys()) ?? []) {
        if (!deltas.has(tag)) deltas.set(tag, this.#Table().read(emptyPart(input)))
      }
      return () => {
        const rescues = [...deltas].flatMap(([tag, delta]) => this.#joinTable(input, tag, delta))
        apply()
        for (const step of rescues) step()
      }
    }

    #joinTable(input: Decoder, tag: number, delta: WritesDelta): Apply[] {
      const table = this.#table(tag)
      const changed = new Set<string>()
      table.join(input, delta, (key) => changed.add(key))
      return [...changed].flatMap((key) => (table.has(key) ? [] : rescue(this.slots.get(key, tag))))
    }
  }
}

/**
 * Saves a value that is about to be purged. If this user's undo still keeps its key present after that, the purge had
 * not seen the undo, and the returned step has the content written again.
 */
function rescue(slot: Slot | undefined): Apply[] {
  const value = slot?.child
  const isKept = (): boolean | undefined => slot?.state.live().some(({ dot }) => isOwn(value as Container, dot))
  if (value === undefined || !isKept()) return []
  const saved = value[$.copy]()
  return [() => isKept() && value[$.place].site.joint?.repairs.push(() => value[$.shows]() && value[$.paste](saved))]
}
