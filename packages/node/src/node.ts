/** A node combines a replication engine, a store, transports and an actor. The catalog and cluster packages use it. */
import {
  type ActorId,
  type ChangeHeader,
  type Doc,
  HybridClock,
  type SchemaDoc,
  type VersionVector,
} from '@joinery/core'
import { StoreError } from '@joinery/sync'
import type { PlacedInput } from '@joinery/sync/placement'
import {
  durableState,
  evictDocuments,
  memoryUse,
  type NodeEngine,
  type Output,
  presenceBytesMax,
  ReplicationError,
} from '@joinery/sync/replication'
import type { TransportPeer } from '@joinery/transport/nodes'
import { retentionOf } from './collection/collection-host.ts'
import { checkDocumentName } from './current-incarnations.ts'
import { Departure } from './departure.ts'
import { registerDurableStates } from './durable-states.ts'
import { EngineLoop } from './engine-loop.ts'
import { engineOptions } from './engine-options.ts'
import { NodeError } from './errors.ts'
import { Expiry } from './expiry.ts'
import { IncarnationStore } from './incarnation-store.ts'
import { type NodeLimits, nodeLimits } from './limits.ts'
import { NodeActor } from './node-actor.ts'
import { NodeDocuments, nameOf } from './node-documents.ts'
import { internals, type NodeParts } from './node-parts.ts'
import { type OnAdmitted, Outcomes } from './outcomes.ts'
import { PlacementHost, preparePlacement } from './placement/placement-host.ts'
import { placements } from './placement/registry.ts'
import { RosterHost } from './roster/roster-host.ts'
import { SecondCopies } from './second-copies.ts'
import { requireSigning } from './signing.ts'
import { StoredDocuments } from './stored-documents.ts'
import { Transports } from './transports.ts'
import type {
  DocumentNews,
  EditOptions,
  JoineryNode,
  NodeOptions,
  NodeStatus,
  PresenceListener,
  StopOptions,
} from './types.ts'
import { UnknownSigners } from './unknown-signers.ts'
import type { DocumentListener } from './watched-documents.ts'

/** Starts a node. Throws `TransportError`, `StoreError`, `NODE_STORE_*` or `NODE_REQUEST_INVALID`. */
export async function startNode(options: NodeOptions): Promise<JoineryNode> {
  retentionOf(options)
  const node = new RunningNode(options)
  await node.start()
  return node
}

interface Running {
  readonly engine: NodeEngine
  readonly loop: EngineLoop
  readonly actor: NodeActor
}

class RunningNode implements JoineryNode {
  readonly #options: NodeOptions
  readonly #limits: NodeLimits
  readonly #store: IncarnationStore
  readonly #transports: Transports
  readonly #outcomes: Outcomes
  readonly #departure: Departure
  readonly #documents = new NodeDocuments(() => this.#running?.engine)
  readonly #presenceListeners = new Set<PresenceListener>()
  readonly #unknownSigners = new UnknownSigners()
  #running: Running | undefined
  #address = ''
  isIsolated = false
  storeLost: StoreError | undefined
  #placement!: PlacementHost
  #roster!: RosterHost
  #copies!: SecondCopies
  #stored!: StoredDocuments
  #expiry: Expiry | undefined
  #stopEvicting: (() => void) | undefined

  constructor(options: NodeOptions) {
    this.#options = options
    this.#limits = { ...nodeLimits, ...options.limits }
    this.#store = new IncarnationStore(options.store, this.#limits)
    this.#transports = new Transports(options.transports)
    this.#outcomes = new Outcomes(options.scheduler, this.#limits)
    this.#departure = new Departure({
      ...this.#limits,
      scheduler: options.scheduler,
      idle: () => this.#inTime(this.#require().loop.idle()),
      isEmpty: () => this.#require().engine.status().lives === 0,
      retirement: () => this.#placement.retirement,
      compare: () => {
        for (const { node } of this.#transports.peers()) this.doorbell(node)
      },
    })
    registerDurableStates(this, (document) => {
      const incarnation = this.#documents.incarnations.current(document)
      return incarnation && this.#running && durableState(this.#running.engine, incarnation)
    })
  }

  async start(): Promise<void> {
    const { node, store, wallMs, randomBytes, scheduler, signing, observer = {} } = this.#options
    const actor = await NodeActor.open({ store, node, clock: new HybridClock(wallMs), randomBytes })
    const incarnations = await this.#store.incarnations()
    requireSigning(incarnations, signing !== undefined)
    for (const incarnation of incarnations) this.#documents.incarnations.add(incarnation, incarnation.ended)
    const parts = this.#parts(actor)
    this.#stored = new StoredDocuments(parts)
    const stored = await preparePlacement(parts, incarnations)
    const roster = await RosterHost.open(parts)
    this.#roster = roster
    // Queue peers that connect before the engine exists. The protocol allows dropping their messages.
    const queued: TransportPeer[] = []
    this.#address = await this.#transports.open({
      message: (from, bytes) => {
        if (this.isIsolated) return
        this.#running?.loop.take({ type: 'message', from, bytes })
        this.#departure.handOver?.heard(bytes)
      },
      connected: (peer) => {
        observer.connected?.(peer)
        if (this.#running === undefined) return void queued.push(peer)
        this.#copies.found(peer.node)
        this.#running.loop.take({ type: 'peer', ...peer })
      },
      disconnected: (peer) => {
        observer.disconnected?.(peer)
        if (this.#running !== undefined) this.#copies.lost(peer)
      },
      refused: (code, who) => observer.refused?.(code, who),
    })
    const settings = engineOptions(parts, roster.engineOptions(this.#address), this.#unknownSigners)
    this.#placement = new PlacementHost(parts, settings, stored)
    placements.set(this, this.#placement)
    const { engine } = this.#placement.placed
    roster.attach(this, engine)
    this.#copies = new SecondCopies(parts, this.#placement.placed)
    const loop = new EngineLoop({
      engine: this.#placement.placed,
      actor,
      scheduler,
      observer,
      store: this.#store,
      send: (to, bytes) => this.#send(to, bytes),
      onOutput: (output) => this.#onOutput(output),
      onPlacement: (output) => this.#placement.perform(output),
      // On a full disk the engine retries indefinitely, so reject pending writes rather than keep callers waiting.
      onWriteFailed: (error) => {
        if (error instanceof StoreError && error.code === 'STORE_FULL') this.#outcomes.refuseWrites(refusalOf(error))
      },
    })
    internals.set(this, { parts, engine })
    this.#running = { engine, loop, actor }
    loop.take({ type: 'start', lives: incarnations })
    for (const peer of queued) loop.take({ type: 'peer', ...peer })
    this.#stopEvicting = this.#options.memoryPressure?.subscribe((fraction) => evictDocuments(engine, fraction))
    this.#expiry = new Expiry(parts, (document) => this.#isOwnToWrite(document))
    void store.lost?.then((reason) => this.#lose(reason))
    // A damaged placement is only restored later, from peers.
    await Promise.race([this.#placement.loaded, loop.idle()])
    // Documents in a store without a roster count as restored, so the roster must be stored first.
    await roster.saver.idle()
  }

  #parts(actor: NodeActor): NodeParts {
    return {
      actor,
      options: this.#options,
      limits: this.#limits,
      store: this.#store,
      documents: this.#documents,
      outcomes: this.#outcomes,
      transports: this.#transports,
      isIsolated: () => this.isIsolated,
      take: (input) => this.#running?.loop.take(input),
      ask: (...request) => this.#ask(...request),
    }
  }

  join(address: string): () => void {
    return this.#transports.join(address)
  }

  doorbell(node: string): void {
    this.#running?.loop.take({ type: 'doorbell', node })
  }

  async edit(document: string, write: (doc: Doc) => void, options: EditOptions = {}): Promise<readonly ChangeHeader[]> {
    this.#requireWriting(document)
    const change = (doc: SchemaDoc) => doc.change(() => write(doc as Doc))
    return await this.#copies.after(document, options, (awaitCopy) =>
      this.#route(document).edit(document, change, awaitCopy),
    )
  }

  async submit(document: string, parts: readonly Uint8Array[]): Promise<void> {
    this.#requireWriting(document)
    await this.#route(document).submit(document, parts)
  }

  async read<T>(document: string, look: (doc: Doc) => T): Promise<T> {
    return await this.#route(document).read(document, look)
  }

  #route(document: string): Pick<StoredDocuments, 'edit' | 'submit' | 'read' | 'delete'> {
    return this.#placement.route(document) ?? this.#stored
  }

  #isOwnToWrite(document: string): boolean {
    if (this.#running === undefined || this.#departure.isLeaving || this.storeFull !== undefined) return false
    return this.#route(document) === this.#stored
  }

  #requireWriting(document: string): void {
    checkDocumentName(document)
    if (this.#departure.isLeaving) throw new NodeError('NODE_STOPPED', 'the node is leaving the cluster')
    const full = this.storeFull
    if (full !== undefined) throw refusalOf(full)
  }

  get storeFull(): StoreError | undefined {
    return this.#options.store.full?.()
  }

  async delete(document: string): Promise<void> {
    this.#requireWriting(document)
    await this.#route(document).delete(document)
  }

  documents(): string[] {
    return this.#documents.incarnations.documents()
  }

  changesSince(document: string, version: VersionVector): readonly Uint8Array[] | undefined {
    const incarnation = this.#documents.incarnations.current(document)
    return incarnation && this.#require().engine.changesSince(incarnation, version)
  }

  actorOf(document: string): ActorId {
    const key = this.#documents.incarnations.toWrite(document)
    return this.#documents.actorFor(key, this.#require().actor.ofIncarnation(nameOf(key))).id
  }

  subscribe(listener: (news: DocumentNews) => void): () => void {
    return this.#documents.subscribe(listener)
  }

  watch(document: string, listener: DocumentListener): () => void {
    if (this.#stored.has(document)) this.#require()
    const unwatch = this.#stored.watch(document, listener)
    const unfollow = this.#placement.follow(document)
    return () => {
      unwatch()
      unfollow()
    }
  }

  setPresence(state: Uint8Array): void {
    if (state.length > presenceBytesMax) {
      throw new NodeError(
        'NODE_PRESENCE_TOO_LARGE',
        `the presence state is ${state.length} bytes; the limit is ${presenceBytesMax}`,
      )
    }
    this.#require().loop.take({ type: 'presence', state })
  }

  presence(): ReadonlyMap<string, Uint8Array> {
    return new Map(this.#require().engine.presence())
  }

  watchPresence(listener: PresenceListener): () => void {
    this.#presenceListeners.add(listener)
    return () => void this.#presenceListeners.delete(listener)
  }

  status(): NodeStatus {
    const { engine, actor } = this.#require()
    const { node, region, store } = this.#options
    return {
      node,
      region,
      address: this.#address,
      actor: actor.latest,
      storeId: store.identity.storeId,
      peers: this.#transports.peers(),
      members: this.#roster.members(),
      replication: engine.status(),
      isSigned: this.#options.signing !== undefined,
      ...this.#unknownSigners.status(),
      forks: engine.forks(),
      transport: this.#transports.figures(),
      memory: memoryUse(engine),
    }
  }

  async handOver(signal?: AbortSignal): Promise<void> {
    this.#require()
    await this.#departure.prepare(signal)
  }

  async stop({ leave = false, force = false }: StopOptions = {}): Promise<void> {
    if (leave && !force && this.#running !== undefined) await this.handOver()
    const running = this.#running
    if (running === undefined) return
    const { loop } = running
    await this.#inTime(loop.idle())
    if (leave) loop.take({ type: 'leave' })
    this.#running = undefined
    this.#departure.stop()
    this.#expiry?.stop()
    await this.#transports.close()
    await this.#inTime(Promise.all([loop.stop(), this.#placement.stop(), this.#roster.saver.stop()]))
    this.#outcomes.stop()
    this.#stopEvicting?.()
    this.#documents.clear()
    this.#presenceListeners.clear()
  }

  /** Waits for `work` for at most `stopMsMax`, so that a hung store cannot keep the process alive. */
  #inTime(work: Promise<unknown>): Promise<void> {
    const { scheduler } = this.#options
    return new Promise((resolve, reject) => {
      const cancel = scheduler.after(this.#limits.stopMsMax, resolve)
      work.then(() => resolve(), reject).finally(cancel)
    })
  }

  /** Passes an input to the engine and waits for its outcome. Throws `REPLICATION_STORE`. */
  async #ask(
    input: (ticket: number) => PlacedInput,
    isWrite = true,
    onAdmitted?: OnAdmitted,
    isEdit = isWrite,
  ): Promise<readonly ChangeHeader[]> {
    const { loop } = this.#require()
    if (this.storeLost !== undefined) throw refusalOf(this.storeLost)
    const { ticket, outcome } = this.#outcomes.ticket(isWrite, onAdmitted, isEdit)
    loop.take(input(ticket))
    return await outcome
  }

  /** Stops the engine when the store becomes unusable. To other nodes this looks like a crash. */
  #lose(reason: StoreError): void {
    this.storeLost = reason
    void this.#running?.loop.stop()
    void this.#placement.stop()
    void this.#roster.saver.stop()
    this.#outcomes.refuseAll(refusalOf(reason))
  }

  #require(): Running {
    if (this.#running === undefined) throw new NodeError('NODE_STOPPED', 'the node is not running')
    return this.#running
  }

  #send(to: string, bytes: Uint8Array): void {
    this.#roster.updateAddresses()
    if (!this.isIsolated && this.#departure.handOver?.maySend(bytes) !== false) this.#transports.send(to, bytes)
  }

  #onOutput(output: Output): void {
    switch (output.type) {
      case 'write':
        this.#documents.written(output.write)
        if (output.write.kind === 'end') this.#running?.actor.release(nameOf(output.write))
        break
      case 'admitted':
        this.#outcomes.admitted(output.ticket, output.headers)
        break
      case 'refused':
        this.#outcomes.refused(output.ticket, output.error)
        break
      case 'replicated':
        this.#copies.found(output.by)
        this.#outcomes.replicated(output)
        break
      case 'changed':
        this.#documents.received(output.life)
        break
      case 'presence':
        for (const listener of this.#presenceListeners) listener(output.node, output.state)
        break
      case 'member':
        this.#roster.membersChanged()
        break
      default:
    }
  }
}

function refusalOf(cause: StoreError): ReplicationError {
  const why =
    cause.code === 'STORE_FULL'
      ? 'the disk is full: free up space, then check whether the change was stored'
      : 'the store must be reopened after a failure: restart the node'
  return new ReplicationError('REPLICATION_STORE', why, { cause })
}
