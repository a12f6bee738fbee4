/** Keeps a text or list whole if its creation is undone after others have edited it. */
import type { JsonValue } from '../codec/json.ts'
import { noteInverse } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Rga } from '../types/rga.ts'
import * as tags from '../types/tag-numbers.ts'

/** Call before writing an original. Undo then reaches this record after it has reverted the user's own edits. */
export function noteOriginal(node: OrMap, key: string, original: JsonValue): void {
  noteInverse(node, 'original', key, original)
}

/** Makes a node handle the records of `noteOriginal`. */
export function observeUndo(node: OrMap): void {
  node.observer ??= {
    changed: () => undefined,
    cleared: () => undefined,
    revert: ([, key, original]) => restoreIfEdited(node, key as string, original as JsonValue),
  }
}

function restoreIfEdited(node: OrMap, key: string, original: JsonValue): void {
  const isEdit = (name: string): boolean =>
    name.startsWith(`${key}\t`) && (node[$.find](name, tags.rga) as Rga | undefined)?.length !== 0
  noteOriginal(node, key, original)
  if (!node.has(key) && node.keys().some(isEdit)) node.setLww(key, original)
}
