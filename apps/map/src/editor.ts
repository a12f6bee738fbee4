/** The shared document, and this tab's own state. Every part of the page renders from it. */
import type { OpenDoc } from '@joinery/client'
import type { Feature, FeatureChanges, Features, Geometry } from '@joinery/core/geojson'
import { readMe } from '../../todo/src/device.ts'
import { canRemove, writeEdit } from './model/edits.ts'
import type { MapFields } from './model/schema.ts'
import { follow, type Vertex } from './model/vertices.ts'
import { readVisitor, type Visitor } from './model/visitors.ts'
import { oncePerFrame } from './ui/dom.ts'

export type Tool = 'select' | 'point' | 'linestring' | 'polygon'

export type History = Pick<OpenDoc['undo'], 'canUndo' | 'canRedo' | 'undo' | 'redo'>

interface State {
  readonly tool: Tool
  /** The key of the selected feature. */
  readonly selected?: string | undefined
  /** The vertex of that feature that was tapped or is being dragged. */
  readonly vertex?: Vertex | undefined
  /** The history of the unfinished drawing, if there is one. */
  readonly sketch?: History | undefined
  /** The layer for new drawings. */
  readonly layer: string
  readonly hiddenLayers: readonly string[]
}

export class Editor {
  readonly doc: OpenDoc<MapFields>
  readonly undo: OpenDoc<MapFields>['undo']
  readonly me = readMe()
  readonly #renderers: (() => void)[] = []
  readonly #render = oncePerFrame(() => {
    for (const render of this.#renderers) render()
  })
  #state: State = { tool: 'select', layer: 'Drawings', hiddenLayers: [] }
  /** The geometry to which `state.vertex` refers. */
  #geometry: Geometry | null = null
  /** Whether the selected vertex has been deleted, by anyone, and nothing was selected since. */
  #isVertexGone = false

  constructor(doc: OpenDoc<MapFields>) {
    this.doc = doc
    // The first access starts recording.
    this.undo = doc.undo
    this.announce({})
    doc.subscribe(() => this.#followVertex())
    doc.access.subscribe(() => this.set(this.canEdit ? {} : { tool: 'select', vertex: undefined }))
  }

  get state(): State {
    return this.#state
  }

  get map(): Features {
    return this.doc.root.map
  }

  /** What Undo and Redo act on. */
  get history(): History {
    return this.#state.sketch ?? this.undo
  }

  get canEdit(): boolean {
    return this.doc.access.mayWrite(['map'])
  }

  /** The selected feature as it is now. */
  get feature(): Feature | undefined {
    return this.#state.selected === undefined ? undefined : this.map.get(this.#state.selected)
  }

  get others(): (Visitor & { readonly session: string })[] {
    const { others } = this.doc.presence.as<Visitor>()
    return Array.from(others.values(), ({ session, state }) => ({ ...readVisitor(state), session }))
  }

  get canRemoveVertex(): boolean {
    return this.#state.vertex !== undefined && canRemove(this.#geometry, this.#state.vertex)
  }

  /** Calls `render` before the next frame, and whenever the document, the role or the state has changed. */
  watch(render: () => void): void {
    this.#renderers.push(render)
    this.#render()
  }

  set(part: Partial<State>): void {
    if ('vertex' in part) this.#isVertexGone = false
    this.#state = { ...this.#state, ...part }
    this.#geometry = this.feature?.geometry ?? null
    this.#render()
  }

  select(selected: string | undefined, tool: Tool = 'select'): void {
    this.set({ tool, selected, vertex: undefined })
    this.announce({ selected })
  }

  showLayer(name: string, isShown = true): void {
    const others = this.#state.hiddenLayers.filter((each) => each !== name)
    this.set({ hiddenLayers: isShown ? others : [...others, name] })
  }

  announce(part: { readonly [K in keyof Visitor]?: Visitor[K] | undefined }): void {
    if (this.canEdit) this.doc.presence.as<Visitor>().update({ ...this.me, ...part })
  }

  /** Makes one change, which is one undo step. */
  change(write: (map: Features) => void): void {
    this.undo.stopGrouping()
    this.doc.change(({ map }) => void write(map))
  }

  update(key: string, changes: FeatureChanges): void {
    this.undo.stopGrouping()
    this.amend(key, changes)
  }

  /** Adds to the open undo step. Restores the feature if it was deleted while the user was typing, as a merge would. */
  amend(key: string, changes: FeatureChanges): void {
    this.doc.change(({ map }) => {
      if (!map.has(key)) map.restore(key)
      map.update(key, changes)
    })
  }

  /** Deletes the selected vertex, or if none was selected, the selected feature. */
  deleteSelection(): void {
    const { selected, vertex } = this.#state
    if (selected === undefined || this.#isVertexGone) return
    if (vertex === undefined) this.change((map) => map.delete(selected))
    else if (this.canRemoveVertex) this.change((map) => writeEdit(map, selected, { kind: 'remove', vertex }))
  }

  #followVertex(): void {
    const [vertex, before, after] = [this.#state.vertex, this.#geometry, this.feature?.geometry]
    this.set(vertex ? { vertex: before && after ? follow(vertex, before, after) : undefined } : {})
    if (vertex) this.#isVertexGone = this.#state.vertex === undefined
  }
}
