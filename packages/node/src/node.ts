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
import {
  durableState,
  evictDocuments,
  type Input,
  NodeEngine,
  type Output,
  presenceBytesMax,
  ReplicationError,
} from '@joinery/sync/replication'
import { nodeCompression } from '@joinery/transport/deflate'
import type { TransportPeer } from '@joinery/transport/nodes'
import { checkDocumentName, successorOf } from './current-incarnations.ts'
import { registerDurableStates } from './durable-states.ts'
import { EngineLoop } from './engine-loop.ts'
import { NodeError } from './errors.ts'
import { HandOver } from './hand-over.ts'
import { IncarnationStore } from './incarnation-store.ts'
import { type NodeLimits, nodeLimits } from './limits.ts'
import { NodeActor } from './node-actor.ts'
import { NodeDocuments, nameOf } from './node-documents.ts'
import { Outcomes } from './outcomes.ts'
import { requireSigning, signingWith } from './signing.ts'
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
import type { DocumentListener } from './watched-documents.ts'

/** Starts a node. Throws `TransportError`, `StoreError`, `NODE_STORE_SHARED` or `NODE_STORE_SIGNING`. */
export async function startNode(options: NodeOptions): Promise<JoineryNode> {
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
  readonly #documents = new NodeDocuments(() => this.#running?.engine)
  readonly #presenceListeners = new Set<PresenceListener>()
  #running: Running | undefined
  #address = ''
  isIsolated = false
  storeLost: StoreError | undefined
  #handOver: HandOver | undefined
  /** Whether the node is leaving permanently. Local writes are refused because they could be lost with its disk. */
  #isLeaving = false
  /** Whether peer addresses may have changed since the transports were last updated. */
  #hasNewAddresses = false
  #stopEvicting: (() => void) | undefined

  constructor(options: NodeOptions) {
    this.#options = options
    this.#limits = { ...nodeLimits, ...options.limits }
    this.#store = new IncarnationStore(options.store, this.#limits)
    this.#transports = new Transports(options.transports)
    this.#outcomes = new Outcomes(options.scheduler, this.#limits)
    registerDurableStates(this, (document) => {
      const incarnation = this.#documents.incarnations.current(document)
      return incarnation && this.#running && durableState(this.#running.engine, incarnation)
    })
  }

  async start(): Promise<void> {
    const { node, region, store, wallMs, randomBytes, digestKey, scheduler, observer = {} } = this.#options
    const { replication, signing } = this.#options
    const actor = await NodeActor.open({ store, node, clock: new HybridClock(wallMs), randomBytes })
    const incarnations = await this.#store.incarnations()
    requireSigning(incarnations, signing !== undefined)
    for (const incarnation of incarnations) this.#documents.incarnations.add(incarnation, incarnation.ended)
    // Queue peers that connect before the engine exists. Their early messages are dropped; the protocol allows that.
    const early: TransportPeer[] = []
    this.#address = await this.#transports.open({
      message: (from, bytes) => {
        if (this.isIsolated) return
        this.#running?.loop.take({ type: 'message', from, bytes })
        this.#handOver?.heard(bytes)
      },
      connected: (peer) => {
        observer.connected?.(peer)
        if (this.#running === undefined) early.push(peer)
        else this.#running.loop.take({ type: 'peer', ...peer })
      },
      disconnected: (peer) => observer.disconnected?.(peer),
      refused: (code, who) => observer.refused?.(code, who),
    })
    const engine = new NodeEngine({
      node,
      region,
      address: this.#address,
      digestKey,
      compression: nodeCompression,
      random: (bound) => randomBelow(bound, randomBytes),
      open: (incarnation, parts, choice) => this.#documents.open(incarnation, parts, choice, actor),
      successor: successorOf,
      ...(replication !== undefined && { limits: replication }),
      ...(signing !== undefined && { signing: signingWith(signing) }),
    })
    const loop = new EngineLoop({
      engine,
      actor,
      scheduler,
      observer,
      store: this.#store,
      send: (to, bytes) => this.#send(engine, to, bytes),
      onOutput: (output) => this.#onOutput(output),
      // On a full disk the engine retries indefinitely, so reject pending writes rather than keep callers waiting.
      onWriteFailed: (error) => {
        if (error instanceof StoreError && error.code === 'STORE_FULL') this.#outcomes.refuseWrites(refusalOf(error))
      },
    })
    this.#running = { engine, loop, actor }
    loop.take({ type: 'start', lives: incarnations })
    for (const peer of early) loop.take({ type: 'peer', ...peer })
    this.#stopEvicting = this.#options.memoryPressure?.subscribe((fraction) => evictDocuments(engine, fraction))
    void store.lost?.then((reason) => this.#lose(reason))
  }

  join(address: string): () => void {
    return this.#transports.join(address)
  }

  doorbell(node: string): void {
    this.#running?.loop.take({ type: 'doorbell', node })
  }

  async edit(
    document: string,
    write: (doc: Doc) => void,
    { acknowledge = 'stored' }: EditOptions = {},
  ): Promise<readonly ChangeHeader[]> {
    this.#requireWriting(document)
    const incarnation = this.#documents.toEdit(document)
    const change = (doc: SchemaDoc) => doc.change(() => write(doc as Doc))
    const headers = await this.#ask((ticket) => ({ type: 'edit', life: incarnation, ticket, write: change }))
    const last = headers.at(-1)
    if (last === undefined) return headers
    this.#documents.changed(document, 'local')
    if (acknowledge === 'replicated') await this.#outcomes.replication(incarnation, last)
    return headers
  }

  async submit(document: string, parts: readonly Uint8Array[]): Promise<void> {
    this.#requireWriting(document)
    const incarnation = this.#documents.incarnations.toWrite(document)
    const headers = await this.#ask((ticket) => ({ type: 'submit', life: incarnation, ticket, changes: parts }))
    if (headers.length > 0) this.#documents.changed(document, 'local')
  }

  async read<T>(document: string, look: (doc: Doc) => T): Promise<T> {
    const incarnation = this.#documents.existing(document)
    let seen: { readonly value: T } | undefined
    const write = (doc: SchemaDoc) => {
      seen = { value: look(doc as Doc) }
      return undefined
    }
    await this.#ask((ticket) => ({ type: 'edit', life: incarnation, ticket, write }), false)
    return (seen as unknown as { readonly value: T }).value
  }

  #requireWriting(document: string): void {
    checkDocumentName(document)
    if (this.#isLeaving) throw new NodeError('NODE_STOPPED', 'the node is leaving the cluster')
    const full = this.storeFull
    if (full !== undefined) throw refusalOf(full)
  }

  get storeFull(): StoreError | undefined {
    return this.#options.store.full?.()
  }

  async delete(document: string): Promise<void> {
    this.#requireWriting(document)
    const incarnation = this.#documents.existing(document)
    await this.#ask((ticket) => ({ type: 'end', life: incarnation, ticket }))
    this.#documents.changed(document, 'local')
  }

  documents(): string[] {
    return this.#documents.incarnations.documents()
  }

  changesSince(document: string, version: VersionVector): readonly Uint8Array[] | undefined {
    const incarnation = this.#documents.incarnations.current(document)
    return incarnation && this.#require().engine.changesSince(incarnation, version)
  }

  actorOf(document: string): ActorId {
    return this.#require().actor.ofIncarnation(nameOf(this.#documents.incarnations.toWrite(document))).id
  }

  subscribe(listener: (news: DocumentNews) => void): () => void {
    return this.#documents.subscribe(listener)
  }

  watch(document: string, listener: DocumentListener): () => void {
    return this.#documents.watch(document, listener, (key) => this.#require().engine.document(key))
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
      members: engine.members(),
      replication: engine.status(),
      isSigned: this.#options.signing !== undefined,
      forks: engine.forks(),
      transport: this.#transports.figures(),
    }
  }

  async handOver(signal?: AbortSignal): Promise<void> {
    const { engine, loop } = this.#require()
    this.#isLeaving = true
    await this.#inTime(loop.idle())
    if (engine.status().lives === 0) return
    const handOver = this.#handOver ?? this.#beginHandOver()
    const giveUp = (): void => handOver.stop(new NodeError('NODE_NOT_HANDED_OVER', 'the handover was cancelled'))
    signal?.addEventListener('abort', giveUp)
    if (signal?.aborted) giveUp()
    try {
      await handOver.done
    } catch (error) {
      this.#isLeaving = false
      throw error
    } finally {
      signal?.removeEventListener('abort', giveUp)
      this.#handOver = undefined
    }
  }

  #beginHandOver(): HandOver {
    this.#handOver = new HandOver({
      ...this.#limits,
      scheduler: this.#options.scheduler,
      compare: () => {
        for (const { node } of this.#transports.peers()) this.doorbell(node)
      },
    })
    return this.#handOver
  }

  async stop({ leave = false, force = false }: StopOptions = {}): Promise<void> {
    if (leave && !force && this.#running !== undefined) await this.handOver()
    const running = this.#running
    if (running === undefined) return
    const { loop } = running
    await this.#inTime(loop.idle())
    if (leave) loop.take({ type: 'leave' })
    this.#running = undefined
    this.#handOver?.stop()
    await this.#transports.close()
    await this.#inTime(loop.stop())
    this.#outcomes.stop()
    this.#stopEvicting?.()
    this.#documents.clear()
    this.#presenceListeners.clear()
  }

  /** Waits for `work` for at most `stopMsMax`, so that a hung store cannot keep the process alive. */
  #inTime(work: Promise<void>): Promise<void> {
    const { scheduler } = this.#options
    return new Promise((resolve, reject) => {
      const cancel = scheduler.after(this.#limits.stopMsMax, resolve)
      work.then(resolve, reject).finally(cancel)
    })
  }

  /** Passes an input to the engine and waits for its outcome. Throws `REPLICATION_STORE`. */
  async #ask(input: (ticket: number) => Input, isWrite = true): Promise<readonly ChangeHeader[]> {
    const { loop } = this.#require()
    if (this.storeLost !== undefined) throw refusalOf(this.storeLost)
    const { ticket, outcome } = this.#outcomes.ticket(isWrite)
    loop.take(input(ticket))
    return await outcome
  }

  /** Stops the engine when the store becomes unusable. To other nodes this looks like a crash. */
  #lose(reason: StoreError): void {
    this.storeLost = reason
    void this.#running?.loop.stop()
    this.#outcomes.refuseAll(refusalOf(reason))
  }

  #require(): Running {
    if (this.#running === undefined) throw new NodeError('NODE_STOPPED', 'the node is not running')
    return this.#running
  }

  #send(engine: NodeEngine, to: string, bytes: Uint8Array): void {
    if (this.#hasNewAddresses) {
      this.#hasNewAddresses = false
      for (const { node, address } of engine.members()) if (address !== '') this.#transports.locate(node, address)
    }
    if (!this.isIsolated && this.#handOver?.maySend(bytes) !== false) this.#transports.send(to, bytes)
  }

  #onOutput(output: Output): void {
    switch (output.type) {
      case 'write':
        this.#documents.written(output.write)
        break
      case 'admitted':
        this.#outcomes.admitted(output.ticket, output.headers)
        break
      case 'refused':
        this.#outcomes.refused(output.ticket, output.error)
        break
      case 'replicated':
        this.#outcomes.replicated(output)
        break
      case 'changed':
        this.#documents.changed(output.life.document, 'remote')
        break
      case 'presence':
        for (const listener of this.#presenceListeners) listener(output.node, output.state)
        break
      case 'member':
        this.#hasNewAddresses = true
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

/** Returns a random integer below `bound`: 48 random bits modulo `bound`, so slightly biased. */
function randomBelow(bound: number, randomBytes: (count: number) => Uint8Array): number {
  return Buffer.from(randomBytes(6)).readUIntBE(0, 6) % bound
}
