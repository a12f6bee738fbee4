/** A `NodeEngine` that follows placement rules. Until a cluster has its first rule, it behaves like the plain one. */
import { type Actor, CoreError, type SchemaDoc } from '@joinery/core'
import { CatchUp } from '../catch-up/catch-up.ts'
import { actorInEpoch } from '../collection/actors.ts'
import { Collection } from '../collection/collection.ts'
import type { CollectionStatus } from '../collection/ports.ts'
import { type EngineParts, engineParts } from '../engine-parts.ts'
import { ReplicationError } from '../errors.ts'
import { hashText } from '../hash64.ts'
import { hash } from '../messages/codecs.ts'
import { type IncarnationKey, MESSAGE_VERSION, type NodeId } from '../messages/messages.ts'
import { NodeEngine } from '../node-engine.ts'
import type { ActorChoice } from '../ports.ts'
import { Borrowed } from './borrowed.ts'
import { Borrower } from './borrower.ts'
import { serveClosings } from './closing.ts'
import { CREDITS_TICKET, serveHeirs } from './credits.ts'
import { orphaned, unreadablePlacement } from './errors.ts'
import { Finder } from './finder.ts'
import { Forwarding } from './forwarding.ts'
import { HandOver } from './hand-over.ts'
import { Holdings } from './holdings.ts'
import { Layout, type Placement } from './layout.ts'
import { serveBorrowers } from './lender.ts'
import { Lister } from './lister.ts'
import {
  changePlacement,
  introduce,
  isCommonKey,
  isPlacementKey,
  openPlacement,
  placementKey,
  readPlacement,
} from './placement-document.ts'
import { planOf, requireCopies, warningsOf } from './plan.ts'
import type {
  PlacedInput,
  PlacedOptions,
  PlacedOutput,
  PlacementChange,
  PlacementPlan,
  PlacementStatus,
} from './ports.ts'
import { currentOf, isOrphan, whenStored } from './replicas.ts'
import { Reports } from './reports.ts'
import { Router } from './router.ts'
import { ShardDigests } from './shard-digests.ts'
import { Site } from './site.ts'
import { statusOf } from './status.ts'
import { serveMatches, serveOffers } from './take-over.ts'
import { Watchers } from './watchers.ts'
import { Watches } from './watches.ts'
import { decode, HANDED_OVER, REQUEST, RESPONSE, request, response, SHARD, shardMessage } from './wire.ts'

/** The ticket of the write by which a node declares itself. Its outcome is not passed to the host. */
const OWN_TICKET = -1

export class PlacedEngine {
  /** For queries only. All inputs must go through `handle` of this class. */
  readonly engine: NodeEngine
  readonly holdings: Holdings
  readonly #catchUp: CatchUp
  readonly #collection: Collection
  readonly #site: Site
  readonly #forwarding: Forwarding
  readonly #borrowed: Borrowed
  readonly #digests: ShardDigests
  readonly #handOver: HandOver
  readonly #reports: Reports
  readonly #router: Router
  readonly #lister: Lister
  readonly #watches: Watches
  readonly #watchers: Watchers

  constructor(options: PlacedOptions) {
    this.engine = new NodeEngine({ ...options, open: (key, parts, choice) => this.#open(key, parts, choice) })
    const site = new Site(options, engineParts.get(this.engine) as EngineParts)
    this.#site = site
    this.#borrowed = new Borrowed(site)
    this.#digests = new ShardDigests(site)
    this.#handOver = new HandOver(site, this.#digests)
    this.#catchUp = new CatchUp(site, this.#digests, (shard) => this.#reports.isComplete(shard))
    this.#reports = new Reports(site, this.#digests, this.#handOver, this.#catchUp)
    const finder = new Finder(site, this.#reports)
    const borrower = new Borrower(site, this.#borrowed)
    this.#router = new Router(site, finder, borrower)
    this.#collection = new Collection(site, {
      accessed: () => [...finder.documents(), ...borrower.documents()],
      isHandingOver: () => this.#handOver.remaining > 0,
    })
    this.#lister = new Lister(site, this.#reports, this.#catchUp)
    this.holdings = new Holdings(site, this.#reports, finder, this.#catchUp)
    this.#forwarding = new Forwarding(site)
    this.#watches = new Watches(site)
    this.#watchers = new Watchers(site)
    serveClosings(site, () => this.#reports.review())
    serveHeirs(site)
    serveMatches(site, this.#digests)
    serveOffers(site, this.#digests)
    serveBorrowers(site, finder, this.#catchUp)
    site.parts.context.distribution = site
    site.parts.roster?.watch(() => this.#catchUp.proceed())
    site.parts.timed.unshift({ dueMs: Infinity, wake: () => this.#followPlacement() }, site.delays)
  }

  get hasRules(): boolean {
    return this.#site.layout.placement.rules.length > 0
  }

  /** Whether there is or was a rule, or the stored placement is still unknown. */
  get hasHadRules(): boolean {
    return this.#site.isBlind || this.hasRules || this.#site.layout.placement.removed.length > 0
  }

  /** Whether a document must be read and written with `access`. */
  isRouted(document: string): boolean {
    return this.#site.isBlind || this.#site.layout.wasPlaced(document)
  }

  /** Returns the nodes that store a document, or undefined if all do. */
  ownersOf(document: string): readonly NodeId[] | undefined {
    const { rule, owners } = this.#site.layout.shardOf(document)
    return rule && owners
  }

  /** Whether the changes of a document are left to anti-entropy. */
  isLazy(document: string): boolean {
    return this.#site.layout.shardOf(document).rule?.lazy === true
  }

  isResponsive(node: NodeId): boolean {
    return this.#site.isResponsive(node)
  }

  /** Returns the actor for a stored document: the node's own, unless it may have removed an earlier copy. */
  actorFor(document: string, own: Actor, incarnation?: string): Actor {
    const site = this.#site
    const key = incarnation === undefined ? currentOf(site, document).key : { document, incarnation }
    return actorInEpoch(site, key, site.drops.actorFor(document, own))
  }

  collection(): CollectionStatus {
    return this.#collection.status()
  }

  /** Returns undefined if the cluster has never had a rule. */
  status(): PlacementStatus | undefined {
    return this.#site.layout.version === '' ? undefined : statusOf(this.#site, this.#reports, this.#handOver)
  }

  /** Returns what a change would do now. Throws `PLACEMENT_INVALID` or `REPLICATION_DAMAGED`. */
  plan(...changes: readonly PlacementChange[]): PlacementPlan {
    return planOf(this.#site.layout, new Layout(this.draft(...changes), ''))
  }

  /** Returns the placement after some changes. Throws like `plan`, also if a rule would lack copies that it names. */
  draft(...changes: readonly PlacementChange[]): Placement {
    const { layout, options, parts, isBlind } = this.#site
    if (isBlind) throw unreadablePlacement()
    const stored = parts.documents.index.peek(placementKey)?.document
    const draft = openPlacement(stored === undefined ? [] : [stored.snapshot()], options.newActor())
    for (const change of changes) changePlacement(draft, change, parts.membership.members)
    const placement = readPlacement(draft)
    if (!changes.some((change) => change.kind === 'retire' && change.acceptLoss))
      requireCopies(layout.placement, placement)
    return placement
  }

  /** Like `NodeEngine.handle`. */
  handle(input: PlacedInput, nowMs: number): readonly PlacedOutput[] {
    const outputs: PlacedOutput[] = []
    const batches = this.#collection.admit(input).map((each) => this.#dispatch(each, nowMs))
    for (const batch of batches) {
      for (const output of batch) {
        if (!this.#intercept(output, (task) => batches.push(this.#run(nowMs, task)))) outputs.push(output)
      }
    }
    for (const output of this.#site.outputs.splice(0)) outputs.push(output)
    return this.#collection.release(outputs)
  }

  /** Reacts to an output, and returns whether to hide it from the host. */
  #intercept(output: PlacedOutput, run: (task: () => void) => void): boolean {
    const { options, delays, parts } = this.#site
    if (output.type === 'member') run(() => this.#reports.memberChanged(output.node, output.state === 'alive'))
    if (output.type === 'write' && this.#watchers.has(output.write.document))
      run(() => this.#watchers.writing(output.write))
    if (output.type === 'send' && output.to === options.node && isOwnKind(output.bytes)) {
      run(() => this.#receive(output.to, output.bytes))
      return true
    }
    if (!('ticket' in output)) return false
    if (output.ticket !== OWN_TICKET) return output.ticket === CREDITS_TICKET
    if (output.type === 'refused') run(() => delays.after(parts.context.limits.writeAgainMs, () => this.#introduce()))
    return true
  }

  #dispatch(input: PlacedInput, nowMs: number): readonly PlacedOutput[] {
    switch (input.type) {
      case 'access':
        return this.#run(nowMs, () => this.#whenLoaded(() => this.#router.route(input)))
      case 'list':
        return this.#run(nowMs, () => this.#whenLoaded(() => this.#lister.list(input.ticket)))
      case 'change-placement':
        return this.#run(nowMs, () => this.#change(input.ticket, input.change))
      case 'check-stop':
        return this.#run(nowMs, () =>
          this.#catchUp.checkStop((check) => {
            input.onResult(check)
            this.#site.parts.context.emit({ type: 'admitted', ticket: input.ticket, headers: [] })
          }),
        )
      case 'dropped':
        return this.#run(nowMs, () => {
          this.#handOver.dropped()
          this.#reports.announceIfDone()
        })
      case 'recorded':
        return this.#run(nowMs, () => this.#site.coverage.recorded())
      case 'watch':
        return this.#run(nowMs, () => this.#watches.set(input.document, input.isWatched))
      case 'forward':
        return this.#run(nowMs, () => this.#forwarding.send(input))
      case 'served':
        return this.#run(nowMs, () => this.#forwarding.respond(input.call, input.response))
      case 'fetch':
        return this.#run(nowMs, () => this.holdings.fetch(input.ticket, input.documents))
      case 'epoch-stored':
      case 'collected':
      case 'rejoin':
        return this.#run(nowMs, () => this.#collection.handle(input))
      case 'edit':
      case 'submit':
        if (!isOrphan(this.#site, input.life)) break
        return this.#run(nowMs, () => this.#site.refuse(input.ticket, orphaned()))
      case 'message':
        this.#site.caller.heard(input.from, input.bytes.length)
        if (this.#site.caller.silent.delete(input.from)) this.#reached(input.from)
        if (isOwnKind(input.bytes)) return this.#run(nowMs, () => this.#receive(input.from, input.bytes))
        break
      case 'start':
        this.#site.hasStoredPlacement = input.lives.some(isPlacementKey)
        this.#site.isBlind = this.#site.hasStoredPlacement
        return [...this.engine.handle(input, nowMs), ...this.#run(nowMs, () => this.#start())]
      case 'peer':
      case 'doorbell':
        this.#reached(input.node)
        break
      default:
    }
    return this.engine.handle(input, nowMs)
  }

  #start(): void {
    this.#collection.start()
    this.#catchUp.proceed()
  }

  #reached(node: NodeId): void {
    this.#reports.reached(node)
    this.#catchUp.proceed()
  }

  #run(nowMs: number, task: () => void): readonly PlacedOutput[] {
    const { run, context } = this.#site.parts
    run(nowMs, task)
    return context.take()
  }

  #receive(from: NodeId, bytes: Uint8Array): void {
    const { caller, callee, parts } = this.#site
    const body = bytes.subarray(2)
    parts.figures.heard(from)
    try {
      if (bytes[1] === REQUEST) callee.receive(from, decode(request, body))
      else if (bytes[1] === RESPONSE) caller.receive(from, decode(response, body))
      else if (bytes[1] === HANDED_OVER) this.#reports.handedOver(from, hashText(decode(hash, body)))
      else this.#digests.receive(from, decode(shardMessage, body))
    } catch (error) {
      if (!(error instanceof CoreError || error instanceof ReplicationError)) throw error
      parts.context.emit({ type: 'peer-refused', from, code: 'REPLICATION_MALFORMED' })
    }
  }

  #open(key: IncarnationKey, parts: readonly Uint8Array[], choice: ActorChoice): SchemaDoc {
    const { options } = this.#site
    if (isPlacementKey(key)) return openPlacement(parts, options.newActor())
    const actor = isCommonKey(key) ? options.newActor() : this.#borrowed.actorOf(key)
    return actor === undefined ? options.open(key, parts, choice) : options.openBorrowed(key, parts, actor)
  }

  #change(ticket: number, change: PlacementChange): void {
    const { writes, membership } = this.#site.parts
    // One change per write, so that each is in effect when it is admitted.
    whenStored(this.#site, placementKey, () => {
      this.#followPlacement()
      writes.edit(placementKey, ticket, (document) => changePlacement(document, change, membership.members))
    })
  }

  /** Runs a task once the stored placement has been read. */
  #whenLoaded(task: () => void): void {
    if (!this.#site.isBlind) {
      task()
      return
    }
    whenStored(this.#site, placementKey, () => {
      this.#followPlacement()
      task()
    })
  }

  /** Adopts a new placement once it is durable, so that a restart never returns to an older one. */
  #followPlacement(): void {
    const site = this.#site
    const { index, residents } = site.parts.documents
    const replica = index.peek(placementKey)
    if (replica === undefined) return
    replica.pins = 1
    const { document, digestItem, staged, condition, loading } = replica
    if (document === undefined && !loading) residents.whenLoaded(replica, () => {})
    if (document === undefined || digestItem === undefined || condition === 'damaged' || staged.length > 0) return
    const version = hashText(digestItem)
    if (version !== site.layout.version) this.#adopt(new Layout(readPlacement(document), version))
  }

  #adopt(layout: Layout): void {
    const site = this.#site
    const before = site.layout
    const { coverage, options, parts } = site
    const isRestart = site.hasStoredPlacement && before.version === ''
    // Until a rule is removed, a node that has synced has all documents without a rule.
    const hasCommon = !isRestart && before.placement.removed.length === 0 && parts.roster?.hasSynced
    if (hasCommon) coverage.add(coverage.slicing.of(before.common))
    site.layout = layout
    site.isBlind = false
    if (isRestart) coverage.restore(options.checkpoint)
    else coverage.follow()
    this.#digests.reset(before)
    this.#reports.reset(before)
    this.#handOver.reset()
    this.#watches.reset()
    this.holdings.reset()
    this.#catchUp.reset(before)
    this.#reports.announceIfDone()
    site.outputs.push({ type: 'placement', warnings: warningsOf(before, layout) })
    this.#introduce()
  }

  #introduce(): void {
    const { layout, options, parts } = this.#site
    if (layout.placement.nodes.some(({ node, region }) => node === options.node && region === options.region)) return
    parts.writes.edit(placementKey, OWN_TICKET, (document) => introduce(document, options))
  }
}

function isOwnKind([version, kind = 0]: Uint8Array): boolean {
  return version === MESSAGE_VERSION && ((kind >= REQUEST && kind <= SHARD) || kind === HANDED_OVER)
}
