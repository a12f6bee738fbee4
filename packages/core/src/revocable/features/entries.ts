/** The map entries that belong to one GeoJSON feature. `docs/protocol/geojson.md` lists their keys. */
import { type ActorId, replicaOf } from '../../causality/actor.ts'
import type { Dot } from '../../causality/dot.ts'
import { canonicalJson } from '../../codec/canonical-json.ts'
import { isSecondHalf } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray } from '../../codec/json-shapes.ts'
import { CoreError } from '../../errors.ts'
import type { Container } from '../../kernel/container.ts'
import { unrecorded } from '../../kernel/container.ts'
import * as $ from '../../kernel/members.ts'
import type { Stamp } from '../../kernel/registers/writes.ts'
import { FALLBACK } from '../../kernel/registers/writes.ts'
import { SELF } from '../../kernel/site.ts'
import { firstWhere, pushTo } from '../../lists.ts'
import { shortName } from '../../types/new-ids.ts'
import * as tags from '../../types/tag-numbers.ts'

/** At three bytes per code unit, a piece stays below `limits.valueBytesMax`. */
const PIECE_UNITS = 300_000

/** The only field of the stored struct. Hosts, which have no schema, recognise a map and its format by this name. */
export const FEATURES_FIELD = 'geojson1'
/** The path of the drawing with which the feature was created. */
export const FIRST = '/'
/** The marker that a purge leaves of a feature or drawing. */
export const PURGED = '$'
/** Written by the undo of a deletion, so that its device notices a purge that has not seen it. */
export const UNDELETED = '%'

const FEATURE_KEY = /^[0-9a-z]*/
const DRAWING = /^\/[0-9a-z]*/

export interface EntryWrite {
  readonly value: JsonValue
  readonly timeMicros: number
  readonly dot: Dot
}

/** The `OrMap` of a GeoJSON field. That class imports this file, so it cannot be named here. */
export interface EntryMap extends Container {
  keys(): string[]
  getLww(key: string): JsonValue | undefined
  setLww(key: string, value: JsonValue, stamp?: Stamp): void
  writes(key: string): EntryWrite[]
  remove(key: string): boolean
}

export const holdsFeatures = (map: Container): map is EntryMap =>
  map[$.place].step === FEATURES_FIELD && map[$.tag] === tags.ormap

export function splitKey(mapKey: string): [key: string, path: string] {
  const key = FEATURE_KEY.exec(mapKey)?.[0] ?? ''
  return [key, mapKey.slice(key.length)]
}

/** Returns the drawing to which an entry belongs, if any. */
export const drawingOf = (path: string): string | undefined => DRAWING.exec(path)?.[0]

/** Returns the features that have a matching entry besides their content. O(map). */
export function entriesByFeature(map: EntryMap, matches: (path: string, key: string) => boolean): Entries[] {
  const paths = new Map<string, string[]>()
  for (const [key, path] of map.keys().map(splitKey)) if (key !== '' && path !== '') pushTo(paths, key, path)
  return [...paths].flatMap(([key, all]) => (all.some((path) => matches(path, key)) ? new Entries(map, key, all) : []))
}

/** Joins the pieces of content. Returns undefined if they are missing or invalid. */
export function textAt(path: string, get: (path: string) => JsonValue | undefined): string | undefined {
  const first = get(path)
  const pieces = [isArray(first) ? first[0] : undefined]
  while (get(`${path}#${pieces.length}`)) pieces.push(get(`${path}#${pieces.length}`))
  return pieces.every((piece) => typeof piece === 'string') ? pieces.join('') : undefined
}

export const hashOf = (text: string): string => shortName(text as ActorId)

export const digestOf = (value: JsonValue): string => hashOf(canonicalJson(value))

/** Returns the first hash of `text` that `accepts` allows. Replicas that write the same content get the same name. */
export function nameFor(text: string, accepts: (name: string) => boolean, length?: number): string {
  for (let hash = hashOf(text); ; hash = hashOf(hash)) {
    if (accepts(hash.slice(0, length))) return hash.slice(0, length)
  }
}

/** Returns undefined if `read` finds invalid data. Any writer can store anything, and reading must not throw. */
export function ifValid<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof CoreError || error instanceof SyntaxError) return undefined
    throw error
  }
}

export class Entries {
  readonly key: string
  /** What follows the feature's key in the keys of its edits, sorted. Later writes do not update it. */
  readonly paths: readonly string[]
  readonly map: EntryMap
  #isMarked = false

  constructor(map: EntryMap, key: string, paths: Iterable<string> = []) {
    this.map = map
    this.key = key
    this.paths = [...paths].sort()
  }

  get isRecorded(): boolean {
    return this.map[$.place].site.inverses !== undefined
  }

  get isDeleted(): boolean {
    return (this.tombstones('').length > 0 || this.paths.includes(PURGED)) && !this.has('!')
  }

  /** Whether the feature has been deleted permanently. */
  get isErased(): boolean {
    return this.all(PURGED).includes(true)
  }

  writes(path: string): EntryWrite[] {
    return this.map.writes(this.key + path)
  }

  ownWrite(path: string): EntryWrite | undefined {
    const own = replicaOf(this.map[$.place].site.actors.id(SELF))
    return this.writes(path).find(({ dot }) => replicaOf(dot.actor) === own)
  }

  has(path: string): boolean {
    return this.get(path) !== undefined
  }

  get(path: string): JsonValue | undefined {
    return this.map.getLww(this.key + path)
  }

  /** Returns the values of concurrent writes: the winner, then the others in the same order on all replicas. */
  all(path: string): JsonValue[] {
    const [winner, ...others] = this.writes(path)
    others.sort((a, b) => (canonicalJson(a.value) < canonicalJson(b.value) ? -1 : 1))
    return winner ? [winner, ...others].map(({ value }) => value) : []
  }

  set(path: string, value: JsonValue): void {
    this.map.setLww(this.key + path, value)
  }

  /** Like `set`, but loses to concurrent edits. */
  setYielding(path: string, value: JsonValue): void {
    this.map.setLww(this.key + path, value, { timeMicros: (this.writes(path)[0]?.timeMicros ?? 0) + 1 })
  }

  /** Writes a purged entry again, unless it has a value. It loses to late edits, and is no conflict with them. */
  restore(path: string, value: JsonValue, timeMicros = 1): void {
    if (!this.has(path)) this.map.setLww(this.key + path, value, { timeMicros, replica: FALLBACK })
  }

  remove(path: string): void {
    this.map.remove(this.key + path)
  }

  /** Like `set`, but the feature also survives a concurrent deletion. */
  edit(path: string, value: JsonValue): void {
    this.set(path, value)
    this.markEdited()
  }

  markEdited(): void {
    const { site } = this.map[$.place]
    if (this.#isMarked || this.key === '' || site.migration !== undefined) return
    this.#isMarked = true
    this.sign('!')
  }

  /** Undo recognises a write by its value, so each author writes a different one. */
  sign(path: string): void {
    this.set(path, this.#author)
  }

  get #author(): string {
    return shortName(this.map[$.place].site.actors.id(SELF)).slice(-4)
  }

  /** Reads what `addContent` wrote. Returns undefined if it is missing or invalid. */
  content<T>(path: string, check: (value: unknown, header: readonly JsonValue[]) => T): T | undefined {
    const text = textAt(path, (each) => this.get(each))
    if (text === undefined) return undefined
    return ifValid(() => check(JSON.parse(text), (this.get(path) as JsonValue[]).slice(1)))
  }

  /** Stores JSON text of any length. Undo leaves it in place, because other people's edits may refer to it. */
  addContent(path: string, text: string, ...header: JsonValue[]): void {
    unrecorded(this.map, () => {
      for (let start = 0, index = 0; start < text.length; index += 1) {
        const end = start + PIECE_UNITS - Number(isSecondHalf(text, start + PIECE_UNITS))
        if (index === 0) this.set(path, [text.slice(0, end), ...header])
        else this.set(`${path}#${index}`, text.slice(start, end))
        start = end
      }
    })
  }

  /** Replaces the feature's content. An empty piece ends it, because a concurrent replacement may have more pieces. */
  replaceContent(text: string): void {
    for (const path of this.paths) if (path.startsWith('#')) this.remove(path)
    this.addContent('', text, ...(this.get('') as JsonValue[]).slice(1))
    let end = 1
    while (this.has(`#${end}`)) end += 1
    this.set(`#${end}`, '')
    // A withdrawal would count now that the content has a single write.
    this.removeTombstones('')
  }

  /** Makes undo write a withdrawal of new content. The write and its removal cancel out within the change. */
  withdrawOnUndo(path: string, value: () => JsonValue = () => true): void {
    if (!this.isRecorded) return
    const own = `${path}~${this.#author}`
    unrecorded(this.map, () => this.set(own, value()))
    this.remove(own)
  }

  /**
   * Returns the values of a path's deletions, and of its withdrawals if everybody who added it has withdrawn it.
   * @param content the path of the content that added it.
   */
  tombstones(path: string, content: string = path): JsonValue[] {
    if (this.paths.length === 0) return []
    const withdrawals = this.#withdrawals(path)
    const isWithdrawn = withdrawals.length > 0 && withdrawals.length >= this.all(content).length
    return [`${path}-`, ...(isWithdrawn ? withdrawals : [])].flatMap((each) => this.all(each))
  }

  removeTombstones(path: string): void {
    for (const each of [`${path}-`, ...this.#withdrawals(path)]) this.remove(each)
  }

  #withdrawals(path: string): string[] {
    const { paths } = this
    const indexOf = (bound: string): number => firstWhere(paths.length, (i) => (paths[i] as string) >= bound)
    return paths.slice(indexOf(`${path}~`), indexOf(`${path}~~`))
  }
}
