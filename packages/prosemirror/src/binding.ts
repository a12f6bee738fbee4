/** Maps an editor document to the stored blocks and transfers changes in both directions. Needs no editor view. */
import type { Block, PlacedBlock, RichText, Wrapper } from '@joinery/core'
import {
  arrangedView,
  type BlockMatch,
  type BlockView,
  type Difference,
  editTables,
  isSameHead,
  type MatchedWrite,
} from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import { Transform } from 'prosemirror-transform'
import { renderAttributes, writeAttributes } from './document-attributes.ts'
import { Layout } from './layout/layout.ts'
import { updateAround } from './render/around.ts'
import { applyUpdate, type Update, updateAll, updateLeaf } from './render/render.ts'
import { sameEnds } from './same-ends.ts'
import { deletes, type Edit, type Replacement } from './write/edit.ts'
import { type Lineage, matchOf } from './write/match.ts'
import type { Repairs } from './write/repairs.ts'
import { UserEdit } from './write/user-edit.ts'
import { wholeWordChanges } from './write/whole-words.ts'

/** Stores edited blocks, directly or as a suggestion. */
export type BlockWriter = (
  first: number,
  end: number,
  blocks: readonly Block[],
  options: Required<MatchedWrite>,
  replacement: Replacement & Lineage,
) => void

/** The steps that bring a document up to date, and the binding for the resulting document. */
export interface Rendering {
  readonly tr: Transform
  readonly binding: Binding
}

/** The `versions` and `structure` of the text that the editor currently shows. */
interface Shown {
  readonly versions: readonly object[]
  readonly structure: object
}

/** Maps each block version to the containers in which it was rendered. */
const paths = new WeakMap<object, Block['inside']>()
/** Versions of blocks whose surrounding structure in the editor may differ from the stored structure. */
const restructured = new WeakSet<object>()

function isInPlace(version: object, { inside }: Block): boolean {
  const path = restructured.has(version) ? undefined : paths.get(version)
  return (
    path?.length === inside.length &&
    path.every((each, i) => each.ref === inside[i]?.ref && isSameHead(each, inside[i] as Wrapper))
  )
}

/** If more blocks than this have changed, they are rendered as one range instead of individually. */
const SINGLE_UPDATES_MAX = 20

/** An immutable mapping between one editor document and the stored text. */
export class Binding {
  readonly layout: Layout
  readonly #shown: Shown | undefined

  private constructor(layout: Layout, shown?: Shown) {
    this.layout = layout
    this.#shown = shown
  }

  /** Creates a binding for a document whose relation to the stored text is not known yet. */
  static of(doc: Node): Binding {
    return new Binding(new Layout(doc))
  }

  get doc(): Node {
    return this.layout.doc
  }

  /** Returns a binding for another layout of the same stored blocks. */
  withLayout(layout: Layout): Binding {
    return new Binding(layout, this.#shown)
  }

  render(stored: RichText): Rendering {
    const text = arrangedView(stored)
    const { versions, structure } = text
    const former = structure === this.#shown?.structure ? this.#shown.versions : undefined
    const tr = new Transform(this.doc)
    let { layout } = this
    if (former !== versions) {
      const changed = sameEnds(former ?? [], versions)
      const updates = (former && this.#updates(text, former, changed)) ?? [updateAll(layout, text)]
      for (const update of updates.reverse()) layout = applyUpdate(tr, layout, update)
      for (const [i, block] of text.slice(changed.start, versions.length - changed.end).entries()) {
        paths.set(versions[changed.start + i] as object, block.inside)
      }
    }
    renderAttributes(tr, stored)
    return { tr, binding: new Binding(layout.withDoc(tr.doc), { versions, structure }) }
  }

  #updates(text: BlockView, former: readonly object[], changed: Difference): Update[] | undefined {
    const single = this.#singleUpdates(text, former, changed)
    if (single !== undefined) return single
    const { layout } = this
    if (layout.blocksBefore(layout.leafCount) !== former.length) return undefined
    const added = text.versions.length - former.length
    let [first, end] = [changed.start, former.length - changed.end]
    // Include the neighbours, which determine the container in which blocks were added or removed.
    if (first === end || first === end + added)
      [first, end] = [Math.max(0, first - 1), Math.min(former.length, end + 1)]
    const formerPaths = former.slice(first, end).map((version) => paths.get(version) ?? [])
    const around = updateAround(layout, text, { first, end, added, paths: formerPaths })
    return around && [around]
  }

  /** Returns one update per changed block, or undefined if the surrounding structure may have changed. */
  #singleUpdates(text: BlockView, former: readonly object[], { start, end }: Difference): Update[] | undefined {
    const { versions } = text
    if (versions.length !== former.length) return undefined
    const updates: Update[] = []
    for (let i = start; i < versions.length - end; i += 1) {
      if (versions[i] === former[i]) continue
      const block = text.slice(i, i + 1)[0] as Block
      const update = isInPlace(former[i] as object, block) ? updateLeaf(this.layout, i, block) : undefined
      if (update === undefined || updates.push(update) > SINGLE_UPDATES_MAX) return undefined
    }
    return updates
  }

  /** Stores an edit made to an up-to-date document, and returns the resulting binding. Call it after `settleTables`. */
  write(edit: Edit, text: RichText, writer: BlockWriter, repairs?: Repairs): Binding {
    writeAttributes(this.doc, edit.doc, text)
    if (edit.doc.nodeSize === this.doc.nodeSize && edit.doc.content.eq(this.doc.content))
      return this.withLayout(this.layout.withDoc(edit.doc))
    const userEdit = new UserEdit(this.layout, edit, text)
    const replacement = userEdit.replacement()
    const { first, end, blocks, layout } = replacement
    const present = text.slice(first, end)
    const at = userEdit.position === undefined ? undefined : this.unitAt(text, userEdit.position)
    const changes: BlockMatch['changes'] = ([source = 0], old, next) => {
      const { from } = present[source] as PlacedBlock
      const found = wholeWordChanges(old, next, {
        at: at === undefined || at < from ? undefined : at - from,
        isDeleted: (offset) => deletes(edit, this.positionOf(text, from + offset)),
      })
      return found
    }
    const options = { at, match: { changes, ...matchOf(replacement, present, blocks) }, knows: userEdit.knownTypes() }
    const noteJoins = repairs?.joins.watch(text, present)
    if (first < end || blocks.length > 0)
      editTables(text, present, blocks, () => writer(first, end, blocks, options, replacement))
    noteJoins?.()
    return new Binding(layout, this.#shown && withUnknown(this.#shown, replacement))
  }

  /** Converts an editor position to a text offset. Undefined between blocks and in blocks that are not stored. */
  unitAt(text: RichText, position: number): number | undefined {
    const place = this.layout.placeAt(position)
    const { from, to = 0 } = (place && arrangedView(text).slice(place.block, place.block + 1)[0]) ?? {}
    return place && from !== undefined ? Math.min(from + place.offset, to) : undefined
  }

  /** Converts a text offset to an editor position. */
  positionOf(stored: RichText, unit: number): number | undefined {
    const text = arrangedView(stored)
    const block = text.blockAt(unit)
    return this.layout.positionOf({ block, offset: Math.max(0, unit - (text.slice(block, block + 1)[0]?.from ?? 0)) })
  }
}

/**
 * Gives written blocks placeholder versions, so that the next render compares them with what was actually stored. After
 * a deletion, the neighbouring blocks get placeholders instead.
 */
function withUnknown({ versions, structure }: Shown, { first, end, blocks }: Replacement): Shown {
  const isTyping = blocks.length === 1 && end - first === 1 && isInPlace(versions[first] as object, blocks[0] as Block)
  const unknown = (path: Block['inside'] = []): object => {
    const version = {}
    paths.set(version, path)
    if (!isTyping) restructured.add(version)
    return version
  }
  const written = blocks.map(({ inside }) => unknown(inside))
  const next = isTyping
    ? versions.with(first, written[0] as object)
    : versions.slice(0, first).concat(written, versions.slice(end))
  for (const i of blocks.length === 0 ? [first - 1, first] : []) if (next[i]) next[i] = unknown(paths.get(next[i]))
  return { versions: next, structure }
}
