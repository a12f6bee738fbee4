/**
 * Reports the events of all documents of a view, each from the owner that also answers this node's queries. Whenever
 * an owner is replaced, or events were missed, watchers are told to read everything again.
 */
import { EventLog, type EventPage, type EventSource, type Position } from './event-log.ts'
import type { Gatherer, Procedure, Source } from './gatherer.ts'
import type { Incomplete } from './types.ts'

/** The interval at which the owners are checked. */
const CHECK_MS = 1_000

/** Receives the events of a cluster or catalog, from all owners of its shards. */
export interface Watcher<Event> {
  /** Called for each event. Events of one shard keep their order. */
  event(event: Event): void
  /** Events may have been missed. With `incomplete`, those of some shards are missed until the next reset. */
  reset(incomplete: Incomplete | undefined): void
}

/** The owners that are being followed. */
interface Session {
  readonly name: string
  readonly incomplete: Incomplete | undefined
}

export class Follower<Event> {
  readonly #gatherer: Gatherer
  readonly #source: EventSource<Event>
  readonly #asRemote: (event: Event) => Event
  readonly #log: EventLog<Event>
  readonly #end: Procedure<null, Position>
  readonly #read: Procedure<Position, EventPage<Event> | null>
  readonly #watchers = new Set<Watcher<Event>>()
  /** Undefined after events were missed, until the next check. */
  #session: Session | undefined
  /** Defined while there are watchers. */
  #run: { readonly unsubscribe: () => void; cancelCheck?: () => void } | undefined

  /** @param asRemote converts an event of another node. */
  constructor(gatherer: Gatherer, source: EventSource<Event>, asRemote: (event: Event) => Event) {
    const { scheduler, randomBytes } = gatherer.host.parts.options
    this.#gatherer = gatherer
    this.#source = source
    this.#asRemote = asRemote
    const log = new EventLog(source, scheduler, () => Buffer.from(randomBytes(8)).toString('hex'))
    this.#log = log
    this.#end = gatherer.define('position', { kind: 'query', run: () => log.end() })
    this.#read = gatherer.define('events', {
      kind: 'query',
      run: (from: Position, documents) => log.read(from, documents),
    })
  }

  /** Returns a function that stops the events. Watchers must not throw. */
  watch(watcher: Watcher<Event>): () => void {
    this.#watchers.add(watcher)
    if (this.#run === undefined) this.#begin()
    const session = this.#session
    if (session?.incomplete !== undefined) {
      queueMicrotask(
        () => this.#session === session && this.#watchers.has(watcher) && watcher.reset(session.incomplete),
      )
    }
    return () => {
      if (this.#watchers.delete(watcher) && this.#watchers.size === 0) this.#pause()
    }
  }

  stop(): void {
    this.#watchers.clear()
    this.#pause()
    this.#log.stop()
  }

  #begin(): void {
    const gatherer = this.#gatherer
    const unsubscribe = this.#source({
      event: (document, event) => {
        if (!gatherer.isSharded || !gatherer.view.documents.has(document)) this.#tell(event)
      },
      reset: () => {
        if (gatherer.isSharded) this.#session = undefined
        else this.#reset(undefined)
      },
    })
    this.#run = { unsubscribe }
    void this.#check()
  }

  #pause(): void {
    this.#run?.unsubscribe()
    this.#run?.cancelCheck?.()
    this.#run = undefined
    this.#session = undefined
  }

  async #check(): Promise<void> {
    const [run, gatherer] = [this.#run, this.#gatherer]
    if (gatherer.isSharded) {
      const documents = [...gatherer.view.documents]
      const { answers, unanswered } = await gatherer
        .gather(this.#end, documents, () => null)
        .catch(() => {
          // Watchers learn that all shards are missing, and the next check retries.
          return { answers: [], unanswered: documents }
        })
      if (run !== this.#run) return
      const owners = answers.map(({ node, documents: held, result }) => `${node} ${result.epoch} ${held.join()}`)
      const name = [gatherer.version, ...owners.sort()].join('\n')
      if (name !== this.#session?.name) {
        const session = { name, incomplete: gatherer.incomplete(unanswered, true).incomplete }
        this.#session = session
        for (const answer of answers) void this.#follow(session, answer, answer.result)
        this.#reset(session.incomplete)
      }
    }
    if (run === undefined || run !== this.#run) return
    run.cancelCheck = gatherer.host.parts.options.scheduler.after(CHECK_MS, () => void this.#check())
  }

  async #follow(session: Session, owner: Source, from: Position): Promise<void> {
    const isOwn = owner.node === this.#gatherer.host.parts.options.node
    let page: EventPage<Event> | null | undefined = { ...from, events: [] }
    while (page && this.#session === session) {
      for (const event of page.events) this.#tell(isOwn ? event : this.#asRemote(event))
      page = await this.#gatherer.askNode(this.#read, owner, { epoch: page.epoch, next: page.next }).catch(() => {
        // The session ends, and the next check resets the watchers.
        return undefined
      })
    }
    if (this.#session === session) this.#session = undefined
  }

  #tell(event: Event): void {
    for (const watcher of this.#watchers) watcher.event(event)
  }

  #reset(incomplete: Incomplete | undefined): void {
    for (const watcher of this.#watchers) watcher.reset(incomplete)
  }
}
