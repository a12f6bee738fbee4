/**
 * Applies received parts (changes and snapshots) to a document. Known changes are skipped, changes with missing
 * dependencies are buffered, and refused parts have no effect. The result lists the new parts to store and forward.
 */
import { applyRecords, type ChangeHeader, CoreError, openChange, readChangeRecord, type SchemaDoc } from '@joinery/core'
import { deferRepairs } from '@joinery/core/internal'
import { dotsOf } from './blocked-changes.ts'
import type { ForkFinding, Histories, ReadChange, Verdict } from './histories.ts'
import type { StagedPart, Via } from './parts.ts'
import type { DocumentReplica } from './replica.ts'

/** The outcome of applying received parts (changes and snapshots). */
export class IntakeResult {
  readonly news: StagedPart[] = []
  readonly headers: ChangeHeader[] = []
  /** Number of parts that were already known. */
  duplicates = 0
  /** Number of received changes that are waiting for their dependencies. */
  waiting = 0
  readonly findings: ForkFinding[] = []
  /** Whether a peer sent unknown changes by this node's own actor, which suggests a restore from backup. */
  reused = false
  /** Error codes of refused parts. */
  readonly refused: string[]

  constructor(refused: string[] = []) {
    this.refused = refused
  }

  /** Whether a part conflicts with the local history and no signature settles the conflict. */
  get isContested(): boolean {
    return this.findings.some(({ type }) => type !== 'proof' && type !== 'quarantined')
  }
}

export class Intake {
  readonly #replica: DocumentReplica
  readonly #document: SchemaDoc
  readonly #histories: Histories
  readonly #via: Via | undefined
  readonly #result = new IntakeResult()
  /** The dots of changes that may be waiting for their dependencies. */
  readonly #blocked: string[] = []

  /** @param via how the parts arrived; absent for locally submitted changes. */
  constructor(replica: DocumentReplica, document: SchemaDoc, via: Via | undefined) {
    this.#replica = replica
    // The caller makes repairs, because it has to store them.
    this.#document = deferRepairs(document)
    this.#histories = replica.histories as Histories
    this.#via = via
  }

  take(parts: readonly Uint8Array[]): IntakeResult {
    for (const part of parts) {
      try {
        this.#follow(this.#histories.examine(part), part)
      } catch (error) {
        if (!(error instanceof CoreError)) throw error
        if (error.code === 'CORE_ACTOR_REUSED') this.#result.reused = true
        else this.#result.refused.push(error.code)
      }
    }
    this.#dropKnown()
    this.#result.waiting = this.#blocked.filter((dots) => this.#replica.blocked.get(dots) !== undefined).length
    return this.#result
  }

  /** Applies a locally created void change, which replaces the changes of a forked actor. */
  takeVoid(bytes: Uint8Array): IntakeResult {
    this.#takeChange(readChangeRecord(bytes), bytes)
    this.#dropKnown()
    return this.#result
  }

  /** Drops buffered changes whose dots the document now covers. */
  #dropKnown(): void {
    if (this.#result.news.length === 0) return
    for (const [key, { bytes }] of this.#replica.blocked.entries()) {
      const { actor, first, length } = openChange(bytes).header
      if (first + length - 1 <= this.#document.known(actor)) this.#replica.blocked.delete(key)
    }
  }

  #follow(verdict: Verdict, part: Uint8Array): void {
    switch (verdict.is) {
      case 'change':
        this.#takeChange(verdict.change, part.slice())
        break
      case 'snapshot':
        this.#takeSnapshot(verdict.bytes, verdict.snapshot)
        break
      case 'known':
        this.#result.duplicates += 1
        if (verdict.dots !== undefined) this.#blocked.push(verdict.dots)
        break
      default:
        this.#reject(verdict)
    }
  }

  #reject(verdict: Verdict): void {
    if (verdict.is === 'refused') this.#result.refused.push(verdict.code)
    if (verdict.is === 'finding') this.#result.findings.push(verdict.finding)
  }

  #isBlocked({ actor, first, deps }: ChangeHeader): boolean {
    const document = this.#document
    return first > document.known(actor) + 1 || deps.some((dep) => document.known(dep.actor) < dep.counter)
  }

  #takeChange(change: ReadChange, bytes: Uint8Array): void {
    if (!this.#replica.blocked.hasRoom(bytes.length) && this.#isBlocked(change.header)) {
      this.#result.refused.push('REPLICATION_BUSY')
      return
    }
    try {
      const { applied, refused } = applyRecords(this.#document, [change])
      if (applied.length === 0 && refused.length === 0) this.#keepBlocked(dotsOf(change.header), bytes)
      this.#note(applied, bytes, change)
      // If nothing was applied, the incoming change was refused. Keep any other branch buffered under the same dots.
      if (applied.length === 0)
        for (const header of refused) this.#reject(this.#histories.contradiction(header, undefined))
      else for (const header of refused) this.#dropRefused(header)
    } catch (error) {
      if (!(error instanceof CoreError) || error.code !== 'CORE_ACTOR_FORKED') throw error
      this.#reject(this.#histories.forked(change.header.actor))
    }
  }

  #keepBlocked(dots: string, bytes: Uint8Array): void {
    this.#replica.blocked.set(dots, { bytes, via: this.#via })
    this.#blocked.push(dots)
  }

  #takeSnapshot(bytes: Uint8Array, snapshot: Uint8Array): void {
    try {
      const { changed, applied, refused } = this.#document.apply(snapshot)
      if (!changed) {
        this.#result.duplicates += 1
        return
      }
      // Buffered changes that the snapshot unblocked go into the same write, so the whole frontier becomes durable.
      this.#result.news.push({ bytes, knows: this.#document.chain(), headers: [], via: this.#via })
      this.#note(applied)
      for (const header of refused) this.#dropRefused(header)
    } finally {
      this.#histories.joined()
    }
  }

  /** Records the applied changes: the incoming one and any buffered changes that it unblocked. */
  #note(applied: readonly ChangeHeader[], bytes?: Uint8Array, change?: ReadChange): void {
    const arrived = change && dotsOf(change.header)
    for (const header of applied) {
      const key = dotsOf(header)
      // Do not look up the incoming change: the buffer may hold another branch's change under the same dots.
      const blocked = key === arrived ? undefined : this.#replica.blocked.get(key)
      this.#replica.blocked.delete(key)
      const part = blocked?.bytes ?? (bytes as Uint8Array)
      const check = blocked === undefined && change !== undefined ? change.check : readChangeRecord(part).check
      const knows = [{ actor: header.actor, counter: header.first + header.length - 1, check }]
      const via = blocked === undefined ? this.#via : blocked.via
      this.#result.news.push({ bytes: part, knows, headers: [header], via })
      this.#result.headers.push(header)
      const finding = this.#histories.applied(part)
      if (finding !== undefined) this.#result.findings.push(finding)
    }
  }

  /** Drops a buffered change that the document refused. */
  #dropRefused(header: ChangeHeader): void {
    const blocked = this.#replica.blocked.get(dotsOf(header))
    this.#replica.blocked.delete(dotsOf(header))
    this.#reject(this.#histories.contradiction(header, blocked?.bytes))
  }
}
