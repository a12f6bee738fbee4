/** The structure of a change without its own content: which containers it edits, and which ids and dots it names. */
import { dotActor, packDot } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { Reader } from '../codec/reader.ts'
import type { Change, Head } from '../document/change.ts'
import { Decoder } from '../kernel/codec.ts'
import type { Container } from '../kernel/container.ts'
import { readDot } from '../kernel/dots.ts'
import { blockFormat } from '../kernel/frame.ts'
import { formatElementId } from '../kernel/lists/element-id.ts'
import { readMoves } from '../kernel/lists/move-codec.ts'
import { Moves } from '../kernel/lists/moves.ts'
import { readOriginals } from '../kernel/lists/originals.ts'
import { readEntries } from '../kernel/lists/run-block.ts'
import { firstDot, type Ids, type Run, readIds } from '../kernel/lists/runs.ts'
import * as $ from '../kernel/members.ts'
import { hasExtension, partKey } from '../kernel/parts.ts'
import { readRegister } from '../kernel/registers/register-block.ts'
import { readWrites, writesOf } from '../kernel/registers/writes-delta.ts'
import type { Site } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { readers } from '../renaming/sequences.ts'
import { readRows } from '../revocable/mark-codec.ts'
import type { Content, Range } from '../revocable/marks.ts'
import { isRegister } from '../types/registers.ts'
import * as tags from '../types/tag-numbers.ts'

/** A converted string or array, or a member of a converted object. A stand-in has no content for it. */
export interface Original extends Range {
  readonly key?: string
  readonly content: Content | JsonValue | undefined
}

/** What a change needs to know to mark the content of lost ones. */
export interface Loss {
  /** The site of the outlines. Its actor writes the marks. */
  readonly site: Site
  /** The time of the change. */
  readonly timeMicros: number
  originOf(dot: Head): 'lost' | 'edit' | undefined
}

/** The edit of one container. A plain value of a map counts as a register under its key. */
export class Outline {
  /** The field or key, or the id of the list element. */
  readonly step: string | number
  readonly tag: number
  readonly children: Map<string, Outline> = new Map()
  /** The ids that a list, text or tree gains. */
  runs: readonly Run[] = []
  /** Those of them that are visible elements. */
  elements: readonly Range[] = []
  /** What it gains from converted values, under derived dots. */
  originals: readonly Original[] = []
  /** The ids that a list or text purges. */
  purged: readonly Ids[] = []
  /** Whether a register is written, or a container under a key is marked as present. */
  isWritten = false
  /** The dots of such writes that are removed. */
  removed: number[] = []
  /** Whether a container under a key is removed or purged. */
  isEnded = false
  /** A plain value to write. Outlines that were read have none. */
  value: JsonValue | undefined
  /** By how much that write predates its change. */
  ageMicros = 0

  constructor(step: string | number, tag: number) {
    this.step = step
    this.tag = tag
  }

  get name(): string {
    return partKey(`${this.step}`, this.tag)
  }

  /** Returns a child, which is added if necessary. */
  child(step: string | number, tag: number): Outline {
    const added = new Outline(step, tag)
    const child = this.children.get(added.name) ?? added
    this.children.set(child.name, child)
    return child
  }
}

export const emptyOutline = (): Outline => new Outline('', tags.struct)

/** Returns the container that a child outline edits. @param site that of the outline. */
export function containerAt(parent: Container, { step, tag }: Outline, site: Site): Container | undefined {
  return parent[$.childAt]?.(typeof step === 'number' ? formatElementId(site, step) : step, tag)
}

const EVERY_DOT = { has: () => true, covers: () => true }

/** Reads a change that a document has accepted. Its actors are added to `site`. */
export function outlineOf({ bytes, header, payloadAt, actors: ids }: Change, site: Site): Outline {
  const actors = ids.map((id) => site.actors.intern(id))
  const format = blockFormat(bytes)
  const frame = { actors, author: actors[0], claim: EVERY_DOT, ownLast: Infinity, time: header.timeMicros, format }
  const root = emptyOutline()
  new OutlineReader(new Decoder(new Reader(bytes, payloadAt), site, frame), header.standsFor !== undefined).body(root)
  return root
}

class OutlineReader {
  readonly #input: Decoder
  readonly #isStandIn: boolean

  constructor(input: Decoder, isStandIn: boolean) {
    this.#input = input
    this.#isStandIn = isStandIn
  }

  /** Stops once the rest is of no interest. */
  body(outline: Outline): void {
    const { tag } = outline
    if (tag === tags.struct) this.#children(outline, (child) => this.body(child))
    else if (isRegister(tag)) this.#register(outline)
    else if (tag === tags.ormap || tag === tags.tree) this.#map(outline)
    else if (tag === tags.text || tag === tags.rga) this.#list(outline)
  }

  #part(read: () => void): void {
    const { reader, partEnd } = this.#input
    const size = reader.varint()
    const end = reader.at + size
    this.#input.partEnd = end
    read()
    this.#input.partEnd = partEnd
    reader.at = end
  }

  #children(outline: Outline, read: (child: Outline) => void): void {
    const { reader } = this.#input
    for (let left = reader.count(); left > 0; left -= 1) {
      const step = outline.tag === tags.rga ? readDot(this.#input) : reader.string(limits.keyBytesMax)
      const child = outline.child(step, reader.byte())
      this.#part(() => read(child))
    }
  }

  #register(outline: Outline): void {
    const { writes, removed } = readRegister(this.#input)
    outline.isWritten = writes.length > 0
    outline.removed = [...removed]
  }

  #map(outline: Outline): void {
    const plain = readWrites(this.#input)
    const isDerived = ({ write }: { write: { dot: number } }) => this.#input.site.isDerived(dotActor(write.dot))
    const writes = writesOf(plain)
    outline.originals = writes
      .filter(isDerived)
      .map(({ key, write }) => ({ first: write.dot, count: 1, key, content: write.value }))
    const keys = writes.filter((each) => !isDerived(each)).map(({ key }) => key)
    for (const key of keys) outline.child(key, tags.lww).isWritten = true
    for (const { key, dots } of plain.removed) outline.child(key, tags.lww).removed = [...dots]
    this.#children(outline, (child) => {
      this.#register(child)
      if (!isRegister(child.tag)) this.body(child)
    })
    if (outline.tag === tags.ormap) this.#generations(outline)
    else this.#order(outline, keys)
  }

  #generations(map: Outline): void {
    while (hasExtension(this.#input)) {
      const tag = this.#input.reader.byte()
      for (const { key } of writesOf(readWrites(this.#input))) map.child(key, tag).isEnded = true
    }
  }

  /** A tree has its generations among its places. */
  #order(tree: Outline, places: readonly string[]): void {
    for (const key of places) if (key.startsWith('/')) tree.child(key.slice(1), tags.struct).isEnded = true
    if (this.#input.reader.byte() === 1) this.#part(() => this.#runs(tree))
  }

  #runs(outline: Outline): void {
    const readContent = readers[outline.tag] as (typeof readers)[number]
    outline.runs = readEntries(this.#input, readContent).map(({ run }) => run)
    outline.purged = readIds(this.#input)
    readEntries(this.#input, readContent)
  }

  #list(outline: Outline): void {
    this.#runs(outline)
    const moves = new Moves()
    if (outline.tag === tags.rga) {
      for (const move of readMoves(this.#input).moves) moves.add(move)
      this.#children(outline, (child) => this.body(child))
    }
    const readContent = readers[outline.tag] as (typeof readers)[number]
    const originals = readOriginals(this.#input, (count) =>
      this.#isStandIn ? undefined : readContent(this.#input, count),
    )
    outline.originals = originals.map(({ run, content }) => ({ first: firstDot(run), count: run.count, content }))
    outline.elements = this.#isStandIn ? readRows(this.#input, () => '') : elementsOf(outline.runs, moves)
  }
}

/** The target of a move is no element. A change may move an element of its own, which then shows only there. */
function elementsOf(runs: readonly Run[], moves: Moves): Range[] {
  const elements: Range[] = []
  const isNew = (id: number): boolean =>
    runs.some(({ actor, counter, count }) => id >= packDot(actor, counter) && id < packDot(actor, counter + count))
  for (const { actor, counter, count } of runs.filter(({ deleted }) => !deleted)) {
    moves.forEachUnmoved(actor, counter, count, (from, size) => {
      elements.push({ first: packDot(actor, from), count: size })
    })
    const moved = moves.slotsIn(actor, counter, count).map((slot) => moves.elementOf(slot))
    for (const first of moved.filter(isNew)) elements.push({ first, count: 1 })
  }
  return elements
}
