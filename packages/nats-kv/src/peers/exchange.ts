/**
 * Requests between agents, sent over the links between their servers, to compare keys and to republish entries. Values
 * always travel as operations, so that they reach every site even if a link breaks.
 */
import type { Msg, Subscription } from '@nats-io/transport-node'
import { type Differences, differencesOf, differingRanges, type Row, rowsIn } from '../merge/comparison.ts'
import { type KeyTable, RANGES, rangeOf } from '../merge/key-table.ts'
import type { Replica } from '../merge/replica.ts'
import { listen } from '../nats/listen.ts'
import { agentSubject } from '../nats/names.ts'
import type { Site } from '../nats/site.ts'
import type { AgentStatus } from '../status.ts'

const REQUEST_MS = 5_000
const SUMS_BYTES = 8 * RANGES
/** Maximum total size of the keys in one response, which must fit into a message. */
const KEYS_BYTES_MAX = 256 * 1024

/** One page of the keys in ranges whose checksums differ. */
interface Page {
  readonly rows: readonly (readonly [key: string, ts: number, node: string, low: number, high: number])[]
  /** The ranges on this page. */
  readonly ranges: readonly number[]
  /** The first range of the next page; absent on the last one. */
  readonly next?: number
}

/** Handles requests from other agents and from the CLI. */
export class AgentRequests {
  readonly #site: Site
  readonly #instance: string
  readonly #replica: Replica
  readonly #status: () => Promise<AgentStatus>
  #subscription: Subscription | undefined

  constructor(site: Site, instance: string, replica: Replica, status: () => Promise<AgentStatus>) {
    this.#site = site
    this.#instance = instance
    this.#replica = replica
    this.#status = status
  }

  start(): void {
    const { connection } = this.#site
    this.#subscription = listen(connection, agentSubject(this.#instance, '*'), (message) => void this.#answer(message))
  }

  stop(): void {
    this.#subscription?.unsubscribe()
  }

  async #answer(message: Msg): Promise<void> {
    try {
      const answer = await this.#answerTo(message)
      if (answer !== undefined) message.respond(answer)
    } catch (error) {
      // Log the error without responding. The sender's request will time out.
      this.#site.logger.warn({ err: error, subject: message.subject }, 'a request from another agent failed')
    }
  }

  async #answerTo(message: Msg): Promise<string | undefined> {
    const verb = message.subject.slice(message.subject.lastIndexOf('.') + 1)
    switch (verb) {
      case 'ping':
        // Handled by `Ownership`, which must respond even before the agent is ready.
        return undefined
      case 'status':
        return JSON.stringify(await this.#status())
      case 'compare':
        return JSON.stringify(pageOf(this.#replica.table, readQuestion(message.data), this.#site.limits.rowsMax))
      case 'repeat': {
        const keys = readKeys(message.json(), this.#site.limits.rowsMax)
        await Promise.all(keys.map((key) => this.#replica.repeat(key)))
        return ''
      }
      default:
        throw new Error(`unknown request type ${verb}`)
    }
  }
}

export async function compareWith({ connection }: Site, instance: string, table: KeyTable): Promise<Differences> {
  const theirs: Row[] = []
  const ranges = new Set<number>()
  const sums = table.sums()
  for (let from: number | undefined = 0; from !== undefined;) {
    const question = Buffer.concat([Buffer.from(sums.buffer), Buffer.of(from & 255, from >>> 8)])
    const answer = await connection.request(agentSubject(instance, 'compare'), question, { timeout: REQUEST_MS })
    const page = answer.json<Page>()
    for (const [key, ts, node, low, high] of page.rows) theirs.push({ key, stamp: { ts, node }, digest: [low, high] })
    for (const range of page.ranges) ranges.add(range)
    from = page.next
  }
  return differencesOf(rowsIn(table, ranges), theirs)
}

/** Asks a peer to republish its entries for the given keys, and waits until it has done so. */
export async function requestRepeat(
  { connection, limits }: Site,
  instance: string,
  keys: readonly string[],
): Promise<void> {
  for (let i = 0; i < keys.length; i += limits.rowsMax) {
    const some = JSON.stringify(keys.slice(i, i + limits.rowsMax))
    await connection.request(agentSubject(instance, 'repeat'), some, { timeout: REQUEST_MS })
  }
}

export async function requestStatus({ connection }: Pick<Site, 'connection'>, instance: string): Promise<AgentStatus> {
  return (await connection.request(agentSubject(instance, 'status'), '', { timeout: REQUEST_MS })).json()
}

interface Question {
  readonly sums: Uint32Array
  readonly from: number
}

function readQuestion(data: Uint8Array): Question {
  if (data.length !== SUMS_BYTES + 2) throw new Error(`expected a ${SUMS_BYTES + 2}-byte request, got ${data.length}`)
  // Copy the data to align it for `Uint32Array`. `Buffer.slice` would not copy.
  const copy = new Uint8Array(data)
  const from = (copy[SUMS_BYTES] as number) + 256 * (copy[SUMS_BYTES + 1] as number)
  return { sums: new Uint32Array(copy.buffer, 0, 2 * RANGES), from }
}

function readKeys(keys: unknown, countMax: number): readonly string[] {
  const isList = Array.isArray(keys) && keys.length <= countMax && keys.every((key) => typeof key === 'string')
  if (!isList) throw new Error(`the request must be an array of at most ${countMax} keys`)
  return keys
}

function pageOf(table: KeyTable, { sums, from }: Question, rowsMax: number): Page {
  const differing = [...differingRanges(table.sums(), sums)].filter((range) => range >= from)
  const byRange = new Map<number, Row[]>(differing.map((range) => [range, []]))
  for (const row of rowsIn(table, new Set(differing))) byRange.get(rangeOf(row.key))?.push(row)
  let bytes = 0
  const ranges: number[] = []
  const rows: Page['rows'][number][] = []
  for (const [range, some] of byRange) {
    const more = some.reduce((sum, { key }) => sum + Buffer.byteLength(key), 0)
    // A range is never split, even if it exceeds the limits by itself.
    if (rows.length > 0 && (rows.length + some.length > rowsMax || bytes + more > KEYS_BYTES_MAX)) {
      return { rows, ranges, next: range }
    }
    bytes += more
    for (const { key, stamp, digest } of some) rows.push([key, stamp.ts, stamp.node, ...digest])
    ranges.push(range)
  }
  return { rows, ranges }
}
