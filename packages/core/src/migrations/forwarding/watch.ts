/** Reports which list elements are deleted, copied or edited by incoming changes. */
import { packDot } from '../../causality/dot.ts'
import type { BareDoc } from '../../document/bare-doc.ts'
import { addressOf } from '../../kernel/addresses.ts'
import type { Container } from '../../kernel/container.ts'
import { isMark } from '../../kernel/lists/restored.ts'
import { firstDot, type Ids, type Run } from '../../kernel/lists/runs.ts'
import * as $ from '../../kernel/members.ts'
import type { Rga } from '../../types/rga.ts'
import * as tags from '../../types/tag-numbers.ts'

/** A run of `count` elements, starting at `first`, that replace earlier elements. */
export interface CopiedRun {
  readonly first: number
  readonly count: number
  /** True if the same change deleted the original (an assignment); false if an earlier one did (a restoration). */
  readonly isAssignment: boolean
}

export interface ListListener {
  /** Called before the edit is applied to the container of the element. */
  edited(list: Rga, element: number, container: Container): void
  copied(list: Rga, run: CopiedRun): void
  /** Called when a change of the given format deletes elements together with their content. */
  deleted(list: Rga, ids: readonly Ids[], format: number): void
}

/** Does not use the class, which a page without lists would then have to load. */
export const isList = (container: Container): container is Rga => container[$.tag] === tags.rga

/** Sets the document's list listener, replacing any previous one. */
export function watchLists(doc: Pick<BareDoc, 'find'>, listener: ListListener): void {
  const { site } = (doc.find([]) as Container)[$.place]
  site.listener = {
    edited: (list, element, container) => listener.edited(list as Rga, element, container),
    joined(list, entries, deleted, format) {
      if (!isList(list)) return
      if (deleted.length > 0) listener.deleted(list, deleted, format)
      const runs = entries.map(({ run }) => run)
      for (const run of runs) {
        if (run.deleted && isMark(list[$.sequence], run)) listener.copied(list, announcedBy(run, [deleted, runs]))
      }
    },
  }
}

interface CopyListener {
  /** Called when a change of format 1 deletes an element. Without such a change, there is nothing to forward. */
  deletedInFormat1(): void
  restored(): void
  /** Called when an element that a copy supersedes is edited or assigned. */
  superseded(list: Rga): void
}

/** Reports the incoming changes after which a copy may lack edits. Replaces the document's list listener. */
export function watchCopies(doc: Pick<BareDoc, 'find'>, listener: CopyListener): void {
  watchLists(doc, {
    edited(list, element) {
      if (isReplaced(list, element)) listener.superseded(list)
    },
    copied(list, { first, isAssignment }) {
      if (!isAssignment) listener.restored()
      else if (isDropped(list, first)) listener.superseded(list)
    },
    deleted(_list, _ids, format) {
      if (format === 1) listener.deletedInFormat1()
    },
  })
}

/** Returns the copied run that a marker describes. `written` holds the ids that the change deleted or inserted. */
function announcedBy(mark: Run, written: readonly (readonly Ids[])[]): CopiedRun {
  const { count, placement } = mark
  const original = packDot(placement.parentActor, placement.parentCounter)
  const hasOriginal = (ids: Ids): boolean => original >= firstDot(ids) && original < firstDot(ids) + ids.count
  return { first: firstDot(mark) + count, count, isAssignment: written.some((ids) => ids.some(hasOriginal)) }
}

/** Whether a copy was dropped in favour of a concurrent copy of the same element. */
export const isDropped = (list: Rga, element: number): boolean => list[$.restored].dropped.get(element) !== undefined

/** Whether an element has been deleted and replaced by a copy, even if that copy was later deleted too. */
export const isReplaced = (list: Rga, element: number): boolean =>
  list[$.shownAt](element) === undefined && list[$.standIn](element) !== element

/** Returns a key that identifies a list on all replicas. */
export const listName = (list: Rga): string => JSON.stringify(addressOf(list))
