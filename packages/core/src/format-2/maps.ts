/** Maps whose removed values keep their content. In a document of format 1 they behave as their base class does. */
import { type Container, type Inverse, unrecorded } from '../kernel/container.ts'
import { pasteValue } from '../kernel/copying.ts'
import * as $ from '../kernel/members.ts'
import { type ContainerCopy, markSharedEdit } from '../kernel/shared-edit-marks.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Slot } from '../types/slots.ts'
import { existenceOf, generation, hasRemains, isPresent } from './existence.ts'
import { extension, known } from './extension.ts'
import { type Expiring, encodedSize, type Hidden, type Hiding, hidden, tombstones } from './hidden.ts'
import { hiddenChild, ifUnlocked, lock } from './hidden-undo.ts'
import { type MarkedMap, withGenerations } from './marked-map.ts'

/** A value that a removal has hidden. Older undo records lack its creation time. */
type Removed = readonly [tag: number, generation: number, created?: number]
/** The undo record of a removal: the hidden values, then the record that format 1 has. */
type Showing = readonly [does: 'show', removed: readonly Removed[], ...Inverse]

export function revocableMap(Base: typeof OrMap): unknown {
  return class RevocableMap extends withGenerations(Base) implements Hiding {
    /** The generations that the running undo expects, by type. */
    #expected: Map<number, number> | undefined

    protected override [$.keepsContent](slot: Slot): boolean {
      return this[generation](slot.key, slot.tag).number % 2 === 1
    }

    /** For the type of an absent value, resets what is hidden. `open` does that before it creates the key again. */
    protected override [$.removeKey](key: string, tag?: number): void {
      const { format, inverses = [] } = this[$.place].site
      const hiding = format === 2 ? markRemoved(this, key, tag) : []
      super[$.removeKey](key, tag)
      const noted = hiding.length > 0 && inverses.pop()
      if (noted) inverses.push([this, ['show', hiding, ...noted[1]]])
    }

    override [$.revert](inverse: Inverse): void {
      if (inverse[0] === 'show') {
        const [, expected, ...restoration] = inverse as unknown as Showing
        const key = restoration[1] as string
        for (const [tag, number, created = 0] of expected) {
          // Looking up the slot decodes a loaded map, and with it the generations.
          const slot = this.slots.get(key, tag)
          const now = this[generation](key, tag)
          if (created <= now.erased) return
          if (slot && now.number > number) slot.isNew = isPresent(slot)
        }
        this.#expected = new Map(expected.map(([tag, number]) => [tag, number]))
        try {
          super[$.revert](restoration)
        } finally {
          this.#expected = undefined
        }
      } else if (hidesAgain(this, inverse)) {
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
      const { site, step } = child[$.place]
      const slot = site.format === 2 ? this.slots.get(step as string, child[$.tag]) : undefined
      if (slot && ifUnlocked(child)) this.slots.enqueue(slot)
      else {
        const hasReturned = slot && !isPresent(slot) && this[$.keepsContent](slot)
        super[$.childTouched](child)
        // Tells undo that this edit did not create the value.
        if (hasReturned) site.inverses?.splice(-1, 1, [this, ['disappear', step, slot.tag, true]])
      }
    }

    override [$.spared](inverse: Inverse): readonly string[] {
      return hidesAgain(this, inverse) || (inverse[0] === 'disappear' && inverse[3]) ? [] : super[$.spared](inverse)
    }

    protected override [$.pasteKey](key: string, copy: ContainerCopy): void {
      const [tag, , isShared] = copy
      const slot = this.slots.get(key, tag)
      lock(slot?.child)
      if (slot?.child && this[$.place].site.repairs.isRescuing) {
        joinCopy(slot, copy)
        return
      }
      if (slot?.child && this[known]) {
        if (this.#expected?.get(tag) === this[generation](key, tag).number) {
          slot.child[$.touch]()
          if (isShared) markSharedEdit(slot.child)
          return
        }
        if (!isPresent(slot) && this[generation](key, tag).seconds > 0) this[$.removeChild](slot.child)
      }
      const { format, inverses = [] } = this[$.place].site
      const { length } = inverses
      if (slot?.child) existenceOf(slot).expectCopy()
      super[$.pasteKey](key, copy)
      // Redo hides the copy as a whole, instead of emptying it first.
      const created = inverses
        .slice(length)
        .findIndex(([container, [does]]) => container === this && does === 'disappear')
      if (format === 2 && created >= 0) inverses.length = length + created + 1
    }

    [hidden](only?: string): Hidden[] {
      return hiddenValues(this, only)
    }

    [tombstones](): Expiring[] {
      return purgedKeys(this)
    }

    /** Inside a deleted record, a reset is part of purging or replacing that record. */
    override [$.reset](): void {
      super[$.reset]()
      if (this[known] && !this[$.shows]()) for (const each of this[hidden]()) each.purge()
    }
  }
}

/** Adds a copy to what devices have written into a purged value, instead of replacing that. */
function joinCopy(slot: Slot, [, copied, isShared]: ContainerCopy): void {
  const value = slot.child as Container
  existenceOf(slot).expectCopy()
  value[$.touch]()
  pasteValue(value, copied)
  if (isShared) markSharedEdit(value)
}

/** Writes the generations of the values that a removal concerns, and returns those that it hides. */
function markRemoved(map: MarkedMap, key: string, tag: number | undefined): Required<Removed>[] {
  const removed: Required<Removed>[] = []
  for (const slot of map.slots.of(key).filter((each) => each.child && each.tag === (tag ?? each.tag))) {
    const { number, created, seconds } = map[generation](key, slot.tag)
    if (isPresent(slot)) {
      const latest = Math.max(created, existenceOf(slot).created)
      map[extension]().set(slot, number | 1, latest)
      removed.push([slot.tag, number | 1, latest])
    } else if (tag !== undefined && seconds > 0) map[extension]().markPurged(slot)
  }
  return removed
}

/** Redo hides exactly what undo has shown. Edits by others stay in the hidden value. */
function hidesAgain(map: OrMap, [does, key]: Inverse): boolean {
  const { format, joint } = map[$.place].site
  return format === 2 && does === 'disappear' && joint?.isRedoing === true && !map.observer?.keeps?.(key as string)
}

function hiddenValues(map: MarkedMap, only: string | undefined): Hidden[] {
  const { slots } = map
  return (map[known]?.list(only) ?? []).flatMap((name) => {
    const { key, tag } = name
    const slot = slots.get(key, tag)
    const { seconds, isTombstone, created, erased } = map[generation](key, tag)
    if (isPresent(slot) || (isTombstone && !hasRemains(slot))) return []
    const purge = (erases?: boolean): void => {
      map[extension]().markPurged(name, erases)
      unrecorded(map, () => map[$.removeKey](key, tag))
    }
    return {
      seconds,
      isAwaited: isTombstone && created > erased,
      bytes: () => key.length + encodedSize(slot?.child),
      purge,
    }
  })
}

function purgedKeys(map: MarkedMap): Expiring[] {
  const { slots } = map
  return (map[known]?.list() ?? []).flatMap((name) => {
    const { seconds, isTombstone } = map[extension]().get(name)
    return isTombstone && !hasRemains(slots.get(name.key, name.tag))
      ? { seconds, purge: () => map[extension]().delete(name) }
      : []
  })
}
