/** Refines a series for a target with changes that the author of the edits had not seen. */
import { type ActorId, replicaOf } from '../causality/actor.ts'
import { editedPlace } from '../document/edited-place.ts'
import type { Container } from '../kernel/container.ts'
import { blockFormat } from '../kernel/frame.ts'
import type { Patch } from '../kernel/patch.ts'
import type { Made, SeriesTools } from './series.ts'
import { stepsIn } from './steps.ts'
import { typingIn } from './typing.ts'
import { deletedBy } from './undone.ts'
import { WritesSince } from './writes.ts'

/** Whether typing goes on where the previous keystroke ended. */
function isAdjacent(previous: readonly Patch[], patches: readonly Patch[]): boolean {
  const isTyping = (patch: Patch) => patch.type === 'insert' || patch.type === 'delete'
  const [last, next] = [previous.findLast(isTyping), patches.find(isTyping)]
  if (!last || !next) return last === next
  const caret = last.index + (last.type === 'insert' ? `${last.value}`.length : 0)
  return next.index === caret || (next.type === 'delete' && next.index + next.count === caret)
}

function continues(last: Made, next: Made): boolean {
  const { actor, message } = last.change.header
  const place = editedPlace(next.change)
  if (place === undefined || place !== editedPlace(last.change) || next.change.header.actor !== actor) return false
  return isAdjacent(last.patches, next.patches) && message === undefined && `${next.fields}` === `${last.fields}`
}

/**
 * @param final the document after the last edit.
 * @param isSeen selects actors of the target whose writes stand for ones that the author saw. Default: its node's.
 */
export function concurrentTools(
  final: Parameters<typeof deletedBy>[0],
  isSeen?: (actor: ActorId) => boolean,
): SeriesTools {
  return {
    continues,
    // In format 1, undo makes a copy anyway.
    undoneLater: ({ edit, patches }, before, after) =>
      blockFormat(edit.bytes) > 1 ? deletedBy(before, after, patches).filter((shows) => shows(final)) : [],
    refine(run, before, after) {
      const patches = run.flatMap((each) => each.patches)
      const writes = new WritesSince(before)
      const places = new Set(run.map(({ change }) => editedPlace(change)))
      const isOnePlace = places.size === 1 && !places.has(undefined)
      // Adding an element that a set already has makes no patch, so the patches do not lead to that set.
      const added = isOnePlace ? 0 : writes.added(after.find([]) as Container).length
      const steps = added > patches.filter(({ type }) => type === 'add').length ? undefined : stepsIn(after, patches)
      return { steps, writes, typing: typingIn(after, patches, isOnePlace) }
    },
    observed: (before, own) => ({
      sees: ({ actor, counter }) =>
        counter <= before.known(actor) || actor === own || (isSeen?.(actor) ?? replicaOf(actor) === replicaOf(own)),
    }),
  }
}
