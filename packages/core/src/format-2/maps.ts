import { type Container, type Inverse, unrecorded } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { type ContainerCopy, hasContent, markSharedEdit } from '../kernel/shared-edit-marks.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Slot } from '../types/slots.ts'
import { encodedSize, type Hidden, type Hiding, hidden } from './hidden.ts'
import { hiddenChild, ifUnlocked, lock } from './hidden-undo.ts'
import { generations, known, withGenerations } from './marked-map.ts'

/** The undo record of a removal: the generation of each hidden type, then the record that format 1 has. */
type Showing = readonly [does: 'show', generations: readonly (readonly [tag: number, generation: number])[], ...Inverse]

const isPresent = (slot: Slot | undefined): boolean => slot !== undefined && slot.state.dot !== 0

export function revocableMap(Base: typeof OrMap): unknown {
  return class RevocableMap extends withGenerations(Base) implements Hiding {
    /** The generations that the running undo expects, by type. */
    #expected: Map<number, number> | undefined

    protected override [$.keepsContent](slot: Slot): boolean {
      return (this[known]?.get(slot) ?? 0) % 2 === 1
    }

    /** For the type of an absent value, resets what is hidden. `open` does that before it creates the key again. */
    protected override [$.removeKey](key: string, tag?: number): void {
      const { format, inverses = [] } = this[$.place].site
      const slots =
        format === 2 ? this.slots.of(key).filter((slot) => slot.child && slot.tag === (tag ?? slot.tag)) : []
      const hiding: [number, number][] = []
      for (const slot of slots) {
        const generation = this[generations]().get(slot) | 1
        if (isPresent(slot)) {
          this[generations]().set(slot, generation)
          hiding.push([slot.tag, generation])
        } else if (tag !== undefined && this[$.keepsContent](slot)) this[generations]().set(slot, generation + 1)
      }
      super[$.removeKey](key, tag)
      const noted = hiding.length > 0 && inverses.pop()
      if (noted) inverses.push([this, ['show', hiding, ...noted[1]]])
    }

    override [$.revert](inverse: Inverse): void {
      if (inverse[0] === 'show') {
        const [, expected, ...restoration] = inverse as unknown as Showing
        this.#expected = new Map(expected)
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
      if (this[known] && ifUnlocked(child))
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
        if (this.#expected?.get(tag) === this[generations]().get(slot)) {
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
      const absent = this[known]?.list(only).filter(({ key, tag }) => !isPresent(slots.get(key, tag))) ?? []
      return absent.map(({ key, tag, seconds }) => ({
        seconds,
        bytes: () => key.length + encodedSize(slots.get(key, tag)?.child),
        purge: () => {
          this[generations]().delete({ key, tag })
          unrecorded(this, () => this[$.removeKey](key, tag))
        },
      }))
    }

    /** Inside a deleted record, a reset is part of purging or replacing that record. */
    override [$.reset](): void {
      super[$.reset]()
      if (this[known] && !this[$.shows]()) for (const each of this[hidden]()) each.purge()
    }
  }
}
