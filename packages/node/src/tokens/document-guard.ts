/**
 * Lets one operation use a document only once it includes the token's marks. The check runs inside the read or edit,
 * because two accesses to a placed document can reach different owners.
 */
import { type Doc, replicaOf } from '@joinery/core'
import { type Deletions, includesMark, type Mark, markOf } from '@joinery/sync/tokens'
import { TokenError } from './errors.ts'
import type { TokenHost } from './host.ts'
import { tokenLimits } from './limits.ts'
import { codeOf, type Deadline } from './waiters.ts'

export class DocumentGuard {
  readonly #host: TokenHost
  readonly #document: string
  #marks: readonly Mark[] = []
  #tombstones: Deletions['tombstones'] = new Map()
  /** The incarnation that was last checked. */
  #incarnation = 0
  #durable: Promise<void> | undefined

  constructor(host: TokenHost, document: string) {
    this.#host = host
    this.#document = document
  }

  add(marks: readonly Mark[]): void {
    this.#marks = [...this.#marks, ...marks]
  }

  /** Returns the marks for the next token, once a crash can no longer lose their changes. */
  async marks(): Promise<readonly Mark[]> {
    if (this.#durable !== undefined) await this.#inTime(this.#durable)
    return this.#marks
  }

  /** Replaces the marks with the state of a copy that includes them. */
  record(doc: Doc): void {
    this.#marks = [markOf(this.#document, doc)]
    this.#durable = new Promise((resolve) => this.#host.copies.whenDurable(this.#document, doc, resolve))
  }

  recordDeletion(): void {
    this.#marks = [{ document: this.#document, incarnation: this.#incarnation, heads: [] }]
  }

  /** Repeats `access` until the document passes the check, and then calls `use` exactly once. */
  async access<T, R>(
    deadline: Deadline,
    access: (guarded: (doc: Doc) => T) => Promise<R>,
    use: (doc: Doc) => T,
  ): Promise<R> {
    let isUsed = false
    const guarded = (doc: Doc): T => {
      this.#check(Number(doc.incarnation), doc)
      isUsed = true
      return use(doc)
    }
    const attempt = async (): Promise<R> => {
      try {
        return await access(guarded)
      } catch (error) {
        if (isUsed) throw error
        await this.#investigate(error)
        return await access(guarded).catch((again: unknown) => {
          throw !isUsed && isMissing(again) ? this.#behind() : again
        })
      }
    }
    return await this.#host.waiters.retry(this.#document, deadline, attempt, () => isUsed)
  }

  /** Waits for the marks. With `isRecorded`, or if there are several, replaces them with the present state. */
  async reach(deadline: Deadline, isRecorded: boolean = this.#marks.length > 1): Promise<void> {
    const look = (doc: Doc): void => {
      if (isRecorded) this.record(doc)
    }
    try {
      await this.access<void, void>(deadline, (guarded) => this.#host.node.read(this.#document, guarded), look)
    } catch (error) {
      // `access` reports a missing document only if its deletion satisfies the marks.
      if (!isMissing(error)) throw error
      if (isRecorded) this.#marks = [{ document: this.#document, incarnation: this.#incarnation - 1, heads: [] }]
    }
  }

  /** Fetches tombstones if they may explain a failed access. Returns if the access is worth repeating at once. */
  async #investigate(error: unknown): Promise<void> {
    const from = Math.min(...this.#marks.map(({ incarnation }) => incarnation))
    if (!isMissing(error) && !(error instanceof TokenError && from < this.#incarnation)) throw error
    const { tombstones, next } = await this.#inTime(this.#deletions(from))
    this.#tombstones = tombstones
    if (!isMissing(error) || next === undefined) return
    this.#check(next, undefined)
    throw error
  }

  #deletions(from: number): Promise<Deletions> {
    const { copies, parts } = this.#host
    const document = this.#document
    const current = Number(parts.documents.toEdit(document).incarnation)
    const exists = parts.documents.incarnations.current(document) !== undefined
    // Throws `NODE_STOPPED`, which the read of a missing document does not.
    this.#host.node.actorOf(document)
    return new Promise((resolve) => {
      copies.deletions({ document, from, current, exists }, resolve)
      parts.take({ type: 'wake' })
    })
  }

  #check(incarnation: number, doc: Doc | undefined): void {
    this.#incarnation = incarnation
    const copy = { document: this.#document, incarnation, doc, tombstones: this.#tombstones }
    if (this.#marks.every((mark) => includesMark(copy, mark))) return
    // Compare with the authors soon, in case their push was lost.
    for (const { actor } of this.#marks.flatMap(({ heads }) => heads)) this.#host.node.doorbell(replicaOf(actor))
    throw this.#behind()
  }

  #behind(): TokenError {
    const { node } = this.#host.parts.options
    return new TokenError(
      'TOKEN_TIMEOUT',
      `node ${node} has not received the token's changes to ${JSON.stringify(this.#document)}`,
    )
  }

  /** Bounds a wait for the engine, which never responds if the disk stays full or the node stops. */
  #inTime<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const cancel = this.#host.parts.options.scheduler.after(tokenLimits.tokenWaitMs, () => {
        reject(
          new TokenError('TOKEN_TIMEOUT', `the store or owner of ${JSON.stringify(this.#document)} did not respond`),
        )
      })
      work.then(resolve, reject).finally(cancel)
    })
  }
}

function isMissing(error: unknown): boolean {
  return codeOf(error) === 'NODE_DOCUMENT_MISSING'
}
