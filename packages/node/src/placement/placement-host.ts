/** Performs the I/O that placement adds to a node: dropping documents, erasing them, and reporting progress. */
import { Doc } from '@joinery/core'
import { boundValue, ownValuePrefix, setBoundValue } from '@joinery/sync'
import {
  type DropRecord,
  type EpochRecord,
  isCollectionOutput,
  isPlacementKey,
  PlacedEngine,
  type PlacedOutput,
} from '@joinery/sync/placement'
import type { NodeOptions as EngineOptions, IncarnationKey, Output } from '@joinery/sync/replication'
import { CollectionHost, retentionOf } from '../collection/collection-host.ts'
import { loadEpoch } from '../collection/stored-epoch.ts'
import { successorOf } from '../current-incarnations.ts'
import type { NodeParts } from '../node-parts.ts'
import { Saver } from '../saver.ts'
import { Controls } from './controls.ts'
import { loadDropRecords, saveDropRecords } from './drop-records.ts'
import { Dropper } from './dropper.ts'
import { Forwarder } from './forwarder.ts'
import { Marker } from './marker.ts'
import { Reporter } from './reporter.ts'
import { Retirement } from './retirement.ts'
import { RoutedDocuments } from './routed-documents.ts'

/** Interval at which progress is checked and failed store operations are retried. */
const CHECK_MS = 1_000
/** The same while nothing is leaving this node. A check takes time in proportion to the number of shards. */
const IDLE_CHECK_MS = 5_000

/** The record of the slices of which the node has a whole copy. A copied or restored store has none. */
const CHECKPOINT = `${ownValuePrefix}node/complete-shards`

type Drop = Extract<PlacedOutput, { type: 'drop' }>

interface StoredState {
  readonly drops: readonly DropRecord[]
  readonly hasPlacement: boolean
  readonly unerased: Marker
  readonly leaving: Marker
  readonly checkpoint: string | undefined
  readonly epochRecord: EpochRecord | undefined
}

/** Reads what the last run left behind. */
export async function preparePlacement(
  { options: { store } }: NodeParts,
  incarnations: readonly IncarnationKey[],
): Promise<StoredState> {
  return {
    hasPlacement: incarnations.some(isPlacementKey),
    drops: await loadDropRecords(store),
    checkpoint: await boundValue(store, CHECKPOINT),
    epochRecord: await loadEpoch(store),
    unerased: await Marker.open(store, 'unerased'),
    leaving: await Marker.open(store, 'leaving'),
  }
}

export class PlacementHost {
  readonly placed: PlacedEngine
  readonly controls: Controls
  readonly forwarder: Forwarder
  readonly collection: CollectionHost
  readonly retirement: Retirement
  /** Resolves when the stored placement, if any, is in effect. */
  readonly loaded: Promise<void>
  /** Called before a document is removed from the store, so that a crash leaves nothing of it behind. */
  eraseDerived: ((document: string) => Promise<void>) | undefined
  /** Called when other rules or nodes have taken effect. */
  onLayout: (() => void) | undefined
  readonly #node: NodeParts
  readonly #routed: RoutedDocuments
  readonly #dropper: Dropper
  readonly #reporter: Reporter
  readonly #saver: Saver
  /** The watches of each document. */
  readonly #watches = new Map<string, Set<object>>()
  #checkpoint = ''
  #toDrop: Drop | undefined
  #work: Promise<void> | undefined
  #isStopped = false
  #cancelCheck: () => void = () => {}
  #onLoaded: () => void = () => {}

  constructor(node: NodeParts, engine: EngineOptions, stored: StoredState) {
    this.loaded = new Promise((resolve) => {
      if (stored.hasPlacement) this.#onLoaded = resolve
      else resolve()
    })
    this.#node = node
    this.#saver = new Saver(node.options, async () => {
      await setBoundValue(node.options.store, CHECKPOINT, this.#checkpoint)
      node.take({ type: 'recorded' })
    })
    this.placed = new PlacedEngine({
      ...engine,
      checkpoint: stored.checkpoint,
      drops: stored.drops,
      epochRecord: stored.epochRecord,
      keepDeleted: retentionOf(node.options),
      firstIncarnation: '1',
      successor: successorOf,
      newActor: () => node.actor.temporary(),
      openBorrowed: ({ incarnation }, parts, actor) =>
        parts.length === 0 ? new Doc({ actor, incarnation }) : Doc.load(parts, { actor }),
    })
    this.#routed = new RoutedDocuments(node)
    node.documents.actorFor = ({ document, incarnation }, own) => this.placed.actorFor(document, own, incarnation)
    this.forwarder = new Forwarder(node)
    this.collection = new CollectionHost(node, this.placed)
    this.#dropper = new Dropper(node.options.store, node.store, stored.unerased)
    this.#reporter = new Reporter((event) => node.options.observer?.placement?.(event))
    this.controls = new Controls(node, this.placed, this.#dropper)
    this.retirement = new Retirement(node, this.controls, stored.leaving, this.#dropper)
  }

  /** Returns the way to access a document, or undefined if no rule has ever applied to it. */
  route(document: string): RoutedDocuments | undefined {
    return this.placed.isRouted(document) ? this.#routed : undefined
  }

  /** Resets the watchers of a document whenever other owners change it. Returns a function that ends this. */
  follow(document: string): () => void {
    const watches = this.#watches.get(document) ?? new Set()
    const watch = {}
    this.#watches.set(document, watches.add(watch))
    if (watches.size === 1) this.#node.take({ type: 'watch', document, isWatched: true })
    return () => {
      if (!watches.delete(watch) || watches.size > 0) return
      this.#watches.delete(document)
      this.#node.take({ type: 'watch', document, isWatched: false })
    }
  }

  perform(output: Exclude<PlacedOutput, Output>): void {
    if (isCollectionOutput(output)) this.collection.perform(output)
    else if (output.type === 'listed') this.controls.listed(output)
    else if (output.type === 'forwarded' || output.type === 'serve') this.forwarder.perform(output)
    else if (output.type === 'outdated') this.#node.documents.watched.reset(output.document)
    else if (output.type === 'checkpoint') {
      this.#checkpoint = output.value
      void this.#saver.save()
    } else if (output.type === 'drop') {
      for (const { document } of output.lives) this.#node.documents.forget(document)
      this.#toDrop = output
      this.#beginWork()
    } else {
      for (const warning of output.warnings) this.#node.options.observer?.placementWarning?.(warning)
      this.onLayout?.()
      this.#onLoaded()
      this.#check()
    }
  }

  /** Resolves when the store is no longer in use. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#cancelCheck()
    await Promise.all([this.#work, this.#saver.stop(), this.collection.stop()])
  }

  #check(): void {
    const { scheduler } = this.#node.options
    const status = this.placed.status()
    if (this.#isStopped || status === undefined) return
    this.#cancelCheck()
    const isIdle = status.handOver.remaining === 0 && !this.#dropper.isErasing
    this.#cancelCheck = scheduler.after(isIdle ? IDLE_CHECK_MS : CHECK_MS, () => this.#check())
    this.#reporter.report(status, scheduler.nowMs())
    void this.retirement.undoIfStaying()
    if (this.#toDrop !== undefined || (this.#dropper.isErasing && status.handOver.remaining === 0)) this.#beginWork()
  }

  /** Runs the pending drop, or else the erasure. After a failure, the next check retries. */
  #beginWork(): void {
    if (this.#work !== undefined || this.#isStopped) return
    this.#work = (this.#toDrop === undefined ? this.#erase() : this.#drop(this.#toDrop)).then(
      () => {
        this.#work = undefined
        if (this.#toDrop !== undefined) this.#beginWork()
      },
      (error: unknown) => {
        this.#work = undefined
        this.#node.options.observer?.storeFailed?.(error)
      },
    )
  }

  async #drop({ lives, records }: Drop): Promise<void> {
    await saveDropRecords(this.#node.options.store, records)
    await Promise.all(lives.map(({ document }) => this.eraseDerived?.(document)))
    await this.#dropper.drop(lives)
    this.#toDrop = undefined
    this.#node.take({ type: 'dropped' })
  }

  async #erase(): Promise<void> {
    await this.#dropper.erase()
    const { residue } = this.#dropper
    this.#node.options.observer?.placement?.({ type: 'handed-over', ...(residue !== undefined && { residue }) })
  }
}
