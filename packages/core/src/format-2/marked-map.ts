/** Encodes and merges the generations of a map, behind the format 1 body that its base class handles. */

import {
  type ContainerSite,
  type Decoder,
  type Encoder,
  type Inverse,
  type Place,
  rootPlace,
} from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { copyOf } from '../kernel/copying.ts'
import * as $ from '../kernel/members.ts'
import { hasExtension } from '../kernel/parts.ts'
import type { KeyedWrites } from '../kernel/registers/keyed-writes.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Slot } from '../types/slots.ts'
import { existenceOf, generation, isAtRisk, isMissed, isPresent, missedEdits } from './existence.ts'
import { type Extended, extension, known, skippingExtension, withExtension } from './extension.ts'
import { type Generation, hidesWrites, NEVER_REMOVED } from './generation.ts'
import { Generations } from './generations.ts'

export type MarkedMap = OrMap & Extended<Generations> & { [generation](key: string, tag: number): Generation }

function hasTombstones(Table: typeof KeyedWrites, input: Decoder): boolean {
  while (hasExtension(input)) {
    input.reader.skip(1)
    const { single, block } = Table.read(input)
    if ((block?.values ?? [single?.value]).some(hidesWrites)) return true
  }
  return false
}

export function withGenerations(Base: typeof OrMap): new (place: Place) => MarkedMap {
  // Importing the class would add it to pages that have no map.
  const tableAt = (site: ContainerSite) =>
    new Base(rootPlace(site))[$.presences].plain.constructor as typeof KeyedWrites
  const create = (map: OrMap) => new Generations(map[$.place].site, tableAt(map[$.place].site))
  return class extends withExtension<OrMap, Generations>(
    skippingExtension(Base, (input) => hasTombstones(tableAt(input.site), input)),
    create,
  ) {
    [generation](key: string, tag: number): Generation {
      return this[known]?.get({ key, tag }) ?? NEVER_REMOVED
    }

    override isBottom(): boolean {
      return super.isBottom() && this[known]?.isBottom() !== false
    }

    override [$.mentions](actor: number): boolean {
      return super[$.mentions](actor) || this[known]?.mentions(actor) === true
    }

    protected override [$.writeContent](out: Encoder): void {
      super[$.writeContent](out)
      this[known]?.writeState(out)
    }

    protected override [$.readContent](input: Decoder): Apply {
      const apply = super[$.readContent](input)
      if (!hasExtension(input) && !(input.context && this[known])) return apply
      const join = this[extension]().read(input)
      return () => {
        const changed = join()
        const rescues = changed.flatMap(({ key, tag }) => this.#rescue(this.slots.get(key, tag)))
        apply()
        for (const { key, tag } of changed) this.#refresh(this.slots.get(key, tag))
        for (const step of rescues) step()
      }
    }

    #refresh(slot: Slot | undefined): void {
      if (slot === undefined) return
      const [was, wasPresent] = [this[$.heard](slot.key), isPresent(slot)]
      existenceOf(slot).refresh()
      if (isPresent(slot) === wasPresent) return
      this.observer?.changed(slot.key, true)
      this[$.tell](slot.key, was, false)
    }

    /** Saves a value that is about to be purged. The returned step has it written again if the purge missed an edit. */
    #rescue(slot: Slot | undefined): Apply[] {
      const { site } = this[$.place]
      if (!slot?.child || !isAtRisk(slot, this[generation](slot.key, slot.tag).purged)) return []
      const { key, tag, child } = slot
      const { created } = existenceOf(slot)
      const path = child.path()
      const copy = site.repairs.rescuing(() => copyOf(child))
      // A named version lets two replicas that both do this cancel their doubled counters.
      const restoration: Inverse = ['restore', key, ...copy, { by: `rescued ${created}`, time: slot.state.time }]
      const plan = (): void => {
        if (!isMissed(slot)) return
        const edits = missedEdits(slot, path)
        site.repairs.rescues.push(() => {
          const now = this.slots.get(key, tag)
          if (isPresent(now) || !this[$.shows]()) return []
          if (created <= this[generation](key, tag).erased) return edits
          if (isMissed(now)) this[$.revert](restoration)
          return []
        })
      }
      return [plan]
    }
  }
}
