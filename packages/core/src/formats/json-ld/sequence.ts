/**
 * A text or list as its original value plus edits: deleted ranges of the original, and a list of insertions for each
 * gap in it. Replicas that import the same value therefore share one original, and their edits of it merge.
 */
import type { JsonValue } from '../../codec/json.ts'
import { isObject, type JsonObject } from '../../codec/json-shapes.ts'
import { unmoved } from '../../diff/order.ts'
import { list } from '../../document/schema.ts'
import { refuse } from '../../errors.ts'
import { unrecorded } from '../../kernel/container.ts'
import type { Origin } from '../../kernel/lists/match-elements.ts'
import * as $ from '../../kernel/members.ts'
import { isReproducible } from '../../kernel/reproducible.ts'
import { pushTo } from '../../lists.ts'
import { takenIds } from '../../types/new-ids.ts'
import type { OrMap } from '../../types/or-map.ts'
import type { Rga } from '../../types/rga.ts'
import * as tags from '../../types/tag-numbers.ts'
import { listOrigins, textOrigins } from './origins.ts'
import { type SeparatorRun, separatorFor, separatorRuns } from './separators.ts'
import { digest, isList, isTerm, prefixOf, type Term, termKey } from './terms.ts'

/** A list item, or a code point of a text. */
interface Cell {
  readonly item: Term
  /** The index of an original item. For an insertion, the index of the original item that follows it. */
  readonly gap: number
  /** The index among the insertions of the gap, or `ORIGINAL`. */
  readonly at: number
  /** Of several cells with the same identity, only the first is visible. */
  readonly identity: string | undefined
  /** A second identity, which equal replacements of one word share. */
  readonly word?: string | undefined
  readonly isSeparator?: boolean
}

const ORIGINAL = Number.MAX_SAFE_INTEGER
const HASH_LENGTH = 8

const itemsOf = (term: Term): readonly Term[] => (isList(term) ? term : [...term.slice(prefixOf(term)?.length)])

/** The state of a text or list at one moment. Create a new instance after each edit. */
export class EditedSequence {
  readonly #node: OrMap
  /** What the keys of the edits start with. */
  readonly key: string
  readonly #original: Term
  readonly #all: Cell[] = []
  readonly #visible: Cell[]
  readonly #separatorRuns: SeparatorRun<Cell>[]
  /** A flag for each original item. */
  readonly #deleted: Uint8Array

  /** @param edits the last parts of the keys that hold the edits. */
  constructor(node: OrMap, key: string, original: Term, edits: readonly string[]) {
    this.#node = node
    this.key = key
    this.#original = original
    const items = itemsOf(original)
    this.#deleted = new Uint8Array(items.length)
    for (const edit of edits) {
      const [, from, to] = /^(0|[1-9]\d{0,8})(?:-(\d{1,9}))?$/.exec(edit) ?? []
      if (to !== undefined) this.#deleted.fill(1, Number(from), Number(to))
      else if (from !== undefined) this.#readGap(Number(from))
    }
    for (const [gap, item] of items.entries()) {
      if (!this.#deleted[gap])
        this.#all.push({ item, gap, at: ORIGINAL, identity: isList(original) ? `${gap}` : undefined })
    }
    this.#all.sort((a, b) => a.gap - b.gap || a.at - b.at)
    const seen = new Set<string>()
    const isFirst = (name: string | undefined): boolean => !name || (!seen.has(name) && !!seen.add(name))
    const distinct = this.#all.filter(({ identity, word }) => isFirst(identity) && isFirst(word))
    this.#separatorRuns = separatorRuns(distinct)
    const spaces = new Set(this.#separatorRuns.map(({ shown }) => shown))
    this.#visible = distinct.filter((cell) => !cell.isSeparator || spaces.has(cell))
  }

  #readGap(gap: number): void {
    for (const [at, element] of this.#insertions(gap)?.toJSON().entries() ?? []) {
      const { v: item, id, word: name, separator }: JsonObject = isObject(element) ? element : { v: element }
      const [identity, word] = [id, name].map((each) => (typeof each === 'string' ? each : undefined))
      const isValid = isList(this.#original) ? isTerm(item) : typeof item === 'string' && /^.$/su.test(item)
      if (isValid) this.#all.push({ item: item as Term, gap, at, identity, word })
      else if (separator === true && !isList(this.#original))
        this.#all.push({ item: ' ', gap, at, identity, word, isSeparator: true })
    }
  }

  #insertions(gap: number): Rga | undefined {
    return this.#node[$.find](`${this.key}\t${gap}`, tags.rga) as Rga | undefined
  }

  get items(): Term[] {
    return this.#visible.map(({ item }) => item)
  }

  get term(): Term {
    return isList(this.#original) ? this.items : prefixOf(this.#original) + this.items.join('')
  }

  /** Replaces `count` items at an index. */
  splice(index: number, count: number, items: readonly Term[]): void {
    const newId = takenIds(this.#node)
    const elements = isList(this.#original) ? items.map((v) => ({ v, id: newId() })) : items
    this.#edit(this.#visible.slice(index, index + count), new Map([[index - 1, elements]]))
  }

  /** Moves a list item. It keeps its identity, so that concurrent moves leave one item. */
  move(from: number, to: number): void {
    const cell = this.#visible[from] as Cell
    this.#edit([cell], new Map([[to > from ? to : to - 1, [{ v: cell.item, id: cell.identity ?? null }]]]))
  }

  /** Writes the difference from `term`. Replicas that assign the same term give new items the same identities. */
  assign(term: Term): void {
    const items = itemsOf(term)
    const origins = this.#origins(this.items, items)
    const staying = new Set(unmoved(origins))
    const kept = new Set(Array.from(staying, (index) => origins[index]?.from))
    const separates = !isList(term) && !isReproducible(this.#node)
    const added = new Map<number, JsonObject[]>()
    const prefix = this.#unusedPrefix(termKey(term))
    let behind = -1
    for (const [index, v] of items.entries()) {
      const from = origins[index]?.from ?? -1
      if (staying.has(index)) {
        behind = from
        continue
      }
      const id = this.#visible[from]?.identity ?? prefix + index
      const replaces = separates && behind + 1 < this.#visible.length && !kept.has(behind + 1)
      const beside = (other: number, side: string): JsonObject[] =>
        replaces && (staying.has(other) || items[other] === undefined) ? separatorFor(v, items[other], id + side) : []
      for (const element of [...beside(index - 1, '<'), { v, id }, ...beside(index + 1, '>')])
        pushTo(added, behind, element)
    }
    for (const [index, elements] of separates ? added : []) {
      const replaced = kept.has(index + 1) ? undefined : this.#visible[index + 1]
      if (replaced) added.set(index, this.#asWord(replaced, elements))
    }
    const removed = this.#visible.filter((_, index) => !kept.has(index))
    this.#edit(removed, added)
    // Delete the originals of returning items again, so that undoing their first deletion does not double them.
    this.#deleteOriginals(this.#returning(items, new Set(items.filter((_, index) => !origins[index]).map(termKey))))
  }

  /** Names the elements of a replacement after its place and its text, whatever else their author has changed. */
  #asWord({ gap, at, identity }: Cell, elements: readonly JsonObject[]): JsonObject[] {
    const name = this.#unusedPrefix(JSON.stringify([gap, identity ?? at, elements.map(({ v }) => v)]))
    return elements.map((element, offset) => ({ ...element, word: name + offset }))
  }

  #origins(before: readonly Term[], after: readonly Term[]): (Origin | undefined)[] {
    if (isList(this.#original)) return listOrigins(before, after)
    return textOrigins(this.#node, before.join(''), after.join(''))
  }

  /** Returns the indices of the deleted original items that a new version has inserted again. */
  #returning(items: readonly Term[], inserted: ReadonlySet<string>): number[] {
    if (inserted.size === 0 || !this.#deleted.includes(1)) return []
    return this.#origins(itemsOf(this.#original), items).flatMap((origin, index) =>
      origin && this.#deleted[origin.from] && inserted.has(termKey(items[index] as Term)) ? origin.from : [],
    )
  }

  /** Whether all items come from assigning terms whose hashes pass a test. */
  isAssignedFrom(test: (hash: string) => boolean): boolean {
    return this.#visible.every(({ identity }) => identity && test(identity.slice(0, HASH_LENGTH)))
  }

  #unusedPrefix(source: string): string {
    const prefix = digest(source)
    return this.#all.some(({ identity, word }) => identity?.startsWith(prefix) || word?.startsWith(prefix))
      ? this.#unusedPrefix(prefix)
      : prefix
  }

  /** @param added the elements to insert, by the index of the visible item that precedes them. */
  #edit(removed: readonly Cell[], added: ReadonlyMap<number, readonly JsonValue[]>): void {
    const namesOf = (cell: Cell): (Cell | string)[] => [cell.identity || cell, cell.word || cell]
    const gone = new Set(removed.flatMap(namesOf))
    const isGone = (cell: Cell): boolean => namesOf(cell).some((name) => gone.has(name))
    const behind = new Map([...added].map(([index, elements]) => [this.#visible[index], elements]))
    // An edit must give exactly the text that was asked for. It removes the separators beside it, which could otherwise
    // appear or vanish, and writes a space for one that shows.
    for (const { before, separators, after, shown } of this.#separatorRuns) {
      const isBesideInsertion = behind.has(before) || (shown !== undefined && behind.has(shown))
      if (!isBesideInsertion && ![before, shown, after].some((cell) => cell && isGone(cell))) continue
      if (shown && !isGone(shown))
        behind.set(shown, [{ v: ' ', id: shown.identity ? `${shown.identity}=` : null }, ...(behind.get(shown) ?? [])])
      for (const name of separators.flatMap(namesOf)) gone.add(name)
    }
    // Work backwards, so that the indices of earlier cells stay valid.
    for (const cell of this.#all.toReversed()) {
      if (cell.at === ORIGINAL) this.#insert(cell.gap + 1, 0, behind.get(cell))
      else {
        this.#insert(cell.gap, cell.at + 1, behind.get(cell))
        if (isGone(cell)) this.#insertions(cell.gap)?.delete(cell.at)
      }
    }
    this.#insert(0, 0, behind.get(undefined))
    // Delete the original of a moved item again, so that it stays deleted if its mover undoes the move.
    const indices = removed.map(({ at, gap, identity = '' }) => (at === ORIGINAL ? `${gap}` : identity))
    this.#deleteOriginals(indices.filter((index) => /^\d{1,8}$/.test(index)).map(Number))
  }

  #insert(gap: number, at: number, elements: readonly JsonValue[] | undefined): void {
    if (!elements?.length) return
    const insertions = this.#node.open(`${this.key}\t${gap}`, list())
    // Hide the creation of the list from undo, which would otherwise keep this insertion once others add theirs.
    if (!this.#insertions(gap)) unrecorded(insertions, () => insertions[$.touch]())
    insertions.insertAll(at, elements)
  }

  #deleteOriginals(indices: number[]): void {
    let from: number | undefined
    for (const [i, gap] of indices.sort((a, b) => a - b).entries()) {
      from ??= gap
      if (indices[i + 1] === gap + 1) continue
      this.#node.setLww(`${this.key}\t${from}-${gap + 1}`, true)
      from = undefined
    }
  }

  /** Returns a cursor that is attached to the item at an index: after it for `former`, otherwise before it. */
  cursorOn(index: number, stick: 'following' | 'former'): string {
    const { gap, at } = this.#visible[index] as Cell
    if (at === ORIGINAL) return `${gap} ${stick}`
    return `${gap} ${this.#insertions(gap)?.cursorAt(stick === 'former' ? at + 1 : at, stick)}`
  }

  /** Returns the items that precede a cursor. */
  before(cursor: string): Term[] {
    const [, digits, inner = ''] = /^(\d+) (.+)$/s.exec(cursor) ?? refuse('CORE_POSITION_INVALID', 'invalid cursor')
    const gap = Number(digits)
    const side = ['following', 'former'].indexOf(inner)
    const at = side >= 0 ? ORIGINAL + side : (this.#insertions(gap)?.resolveCursor(inner) ?? 0)
    return this.#visible.filter((cell) => (cell.gap - gap || cell.at - at) < 0).map(({ item }) => item)
  }
}
