/**
 * Writes a feature or drawing again if its purge had not seen this device's edit. The entries get their former keys, so
 * the late edits of all devices apply as if there had been no purge.
 */
import type { JsonValue } from '../../codec/json.ts'
import { isArray } from '../../codec/json-shapes.ts'
import * as $ from '../../kernel/members.ts'
import type { VoidEdit } from '../../kernel/repairs.ts'
import {
  drawingOf,
  Entries,
  type EntryMap,
  type EntryWrite,
  entriesByFeature,
  FIRST,
  ifValid,
  PURGED,
  splitKey,
  textAt,
  UNDELETED,
} from './entries.ts'

/** The writes that a merge has replaced or removed in one feature, by path. */
type Former = ReadonlyMap<string, EntryWrite | undefined>

/** Watches one merge into the entries of a map. */
export class FeatureRescues {
  readonly #map: EntryMap
  readonly #former = new Map<string, Map<string, EntryWrite | undefined>>()

  constructor(map: EntryMap) {
    this.#map = map
  }

  /** Call before an entry changes. */
  save(mapKey: string): void {
    const [key, path] = splitKey(mapKey)
    const former = this.#former.get(key) ?? new Map()
    if (!former.has(path)) this.#former.set(key, former.set(path, this.#map.writes(mapKey)[0]))
  }

  /** Call after the merge. */
  plan(): void {
    const map = this.#map
    const { repairs, resuming } = map[$.place].site
    const losers = new Map<string, Former>()
    for (const [key, former] of this.#former) {
      const entries = new Entries(map, key)
      const paths = [...former.keys()]
      if (paths.some((path) => isLateEdit(entries, path))) repairs.lateWrites += 1
      const isPurged = paths.some((path) => path.endsWith(PURGED) && entries.has(path))
      // Every edit writes one of these, but later edits replace them.
      if ((isPurged || (former.get('') && !entries.has(''))) && (entries.has('!') || entries.has(UNDELETED)))
        losers.set(key, former)
    }
    if (losers.size === 0) return
    for (const entries of entriesByFeature(map, (_, key) => losers.has(key))) {
      const former = losers.get(entries.key) as Former
      if (isMissed(entries)) {
        // Stored changes were reported when they arrived.
        const edits = resuming ? [] : missedEdits(entries)
        repairs.rescues.push(() => (entries.isErased ? edits : restoreFeature(entries, former)))
      }
      for (const drawing of missedDrawings(entries, former))
        repairs.rescues.push(() => restoreDrawing(entries, drawing, former))
    }
  }
}

/** Returns the drawing that an entry edits. Dismissals and the markers of purges are no edits. */
function editedDrawing(path: string): string | undefined {
  const drawing = drawingOf(path)
  return drawing === undefined || /^[-~$]/.test(path.slice(drawing.length)) ? undefined : drawing
}

function isLateEdit(entries: Entries, path: string): boolean {
  const edited = path === '!' ? '' : editedDrawing(path)
  return edited !== undefined && entries.has(path) && entries.has(edited + PURGED)
}

function isMissed(entries: Entries): boolean {
  const isPurged = entries.has(PURGED) || !entries.has('')
  return isPurged && ['!', UNDELETED].some((path) => entries.ownWrite(path))
}

function missedEdits(entries: Entries): VoidEdit[] {
  const write = entries.ownWrite('!')
  if (write === undefined) return []
  const edits = entries.paths.filter((path) => /^[./:@]/.test(path)).map((path) => [path, entries.get(path)])
  const path = [...entries.map.path().slice(0, -1), entries.key]
  return [{ dot: write.dot, timeMicros: write.timeMicros, path, value: Object.fromEntries(edits) }]
}

function restoreFeature(entries: Entries, former: Former): VoidEdit[] {
  const hasContent = entries.has('') || former.get('') !== undefined
  if (!entries.map[$.shows]() || !isMissed(entries) || !hasContent) return []
  entries.remove(PURGED)
  for (const [path, write] of former) if (write && path !== PURGED) entries.restore(path, write.value, write.timeMicros)
  return []
}

function missedDrawings(entries: Entries, former: Former): Set<string> {
  const edited = entries.paths.flatMap((path) => {
    const write = entries.ownWrite(path)
    const drawing = path === '@' ? write?.value : write && editedDrawing(path)
    return typeof drawing === 'string' ? drawing : []
  })
  return new Set(edited.filter((drawing) => former.has(drawing + PURGED) && entries.has(drawing + PURGED)))
}

function restoreDrawing(entries: Entries, drawing: string, former: Former): VoidEdit[] {
  const successor = entries.get(drawing + PURGED)
  if (successor === undefined || !entries.map[$.shows]()) return []
  entries.remove(drawing + PURGED)
  for (const [path, write] of former) {
    const isOfDrawing = drawingOf(path) === drawing && path !== drawing + PURGED
    if (write && isOfDrawing) entries.restore(path, write.value, write.timeMicros)
  }
  if (drawing === FIRST && !entries.has(FIRST))
    entries.addContent(FIRST, JSON.stringify(firstGeometry(entries, former)))
  // The drawing shows again, unless its copy has been edited. It is then a conflict.
  const editsCopy = (path: string): boolean => editedDrawing(path) === successor && !/^\/\w+(#|$)/.test(path)
  // `paths` lacks the edits that have been merged since the purge.
  const isCopyEdited = entries.map.keys().some((key) => key.startsWith(entries.key) && editsCopy(splitKey(key)[1]))
  if (entries.get('@') === successor && !isCopyEdited) entries.setYielding('@', drawing)
  return []
}

/** Returns the geometry in the feature's content before the merge. */
function firstGeometry(entries: Entries, former: Former): JsonValue {
  const text = textAt('', (path) => (former.has(path) ? former.get(path)?.value : entries.get(path)))
  const content = ifValid((): JsonValue => JSON.parse(text ?? ''))
  return isArray(content) ? (content[2] ?? null) : null
}
