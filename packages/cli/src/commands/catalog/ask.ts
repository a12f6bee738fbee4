/** `joinery catalog ls|get|add|…`: queries and changes a catalog through one of its nodes. */

import type { Applied, DeltaPage } from '@joinery/catalog'
import type { JsonValue } from '@joinery/core'
import { UsageError } from '../../failures/failure.ts'
import { objectArgument } from '../../options/json-argument.ts'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'
import { type HostApi, type HostTarget, hostApi, pagesOf, type QueryOptions } from '../../remote/host-api.ts'

export interface Entry {
  readonly type: string
  readonly id: string
  readonly metadata: Readonly<Record<string, JsonValue>>
}

export interface Query {
  readonly type?: string | undefined
  readonly q?: string | undefined
  readonly sort?: string | undefined
  readonly fields?: string | undefined
  readonly partial?: boolean | undefined
}

const PAGE = '1000'
/** The number of deltas in one request. */
const DELTAS = '500'

export async function printEntries(query: Query, options: QueryOptions, { stdout }: Environment): Promise<void> {
  for await (const item of itemsOf(hostApi(options), query)) {
    printLine(stdout, options.json ? item : printable(`${nameOf(item)}  ${JSON.stringify(item.metadata)}`))
    await stdout.drained()
  }
}

export async function* itemsOf(api: HostApi, query: Query): AsyncIterable<Entry> {
  for await (const { items } of pagesOf<{ items: Entry[] }>(api, '/catalog/query', { ...query, limit: PAGE }))
    yield* items
}

/** @param entry `snapshots/ID` or `images/ID` */
function pathOf(entry: string, action = ''): string {
  const [, type, id] = /^(snapshots|images)\/(.+)$/s.exec(entry) ?? []
  if (type === undefined || id === undefined) {
    throw new UsageError(`${JSON.stringify(entry)} is not a valid entry name`, 'Use snapshots/ID or images/ID.')
  }
  return `/${type}/${action}${encodeURIComponent(id)}`
}

export async function printEntry(
  entry: string,
  { explain, json, ...target }: QueryOptions & { readonly explain: boolean },
  { stdout }: Environment,
): Promise<void> {
  const found = await hostApi(target).get<Entry>(pathOf(entry), { ...(explain && { explain: '1' }) })
  printLine(stdout, JSON.stringify(found, undefined, json ? undefined : 2))
}

/** @param metadata a JSON object */
export async function addEntry(entry: string, metadata: string, target: HostTarget): Promise<void> {
  await hostApi(target).send('POST', pathOf(entry, 'add/'), objectIn(metadata))
}

/** @param metadata a JSON object */
export async function setFields(entry: string, metadata: string, target: HostTarget): Promise<void> {
  await hostApi(target).send('PUT', pathOf(entry, 'metadata/'), objectIn(metadata))
}

function objectIn(text: string): object {
  const advice = `Pass it as a single argument, such as '{"status":"completed"}'.`
  return objectArgument(text, { rule: 'invalid argument: make sure the metadata is a JSON object', advice })
}

export async function removeEntry(entry: string, target: HostTarget): Promise<void> {
  await hostApi(target).send('DELETE', pathOf(entry, 'remove/'))
}

export interface PairOptions extends QueryOptions {
  /** The URL of the other node. */
  readonly other: string
}

/** Transfers deltas in both directions until neither node has new ones for the other. */
export async function syncNodes({ other, ...target }: PairOptions, { stdout }: Environment): Promise<void> {
  const here = hostApi(target)
  const there = hostApi({ ...target, url: other })
  const [sent, received] = [await transfer(here, there), await transfer(there, here)]
  // A node restores the fields of an entry that it has updated when the entry's removal arrives.
  const restored = received > 0 ? await transfer(here, there) : 0
  printLine(stdout, `${sent + restored} deltas there, ${received} back`)
}

/** Transfers pending deltas from one node to another. Returns how many the receiver applied. */
async function transfer(from: HostApi, to: HostApi): Promise<number> {
  // Name the consumer after the receiver's actor. A node that lost its data keeps its name but gets a new actor, so it
  // becomes a new consumer and receives everything again.
  const { actor } = await to.get<{ readonly actor: string }>('/catalog/status')
  const headers = { 'x-node-id': `sync ${actor.slice(actor.lastIndexOf('~') + 1)}` }
  let count = 0
  for (;;) {
    const { deltas, version } = await from.get<DeltaPage>('/crdt/delta', { limit: DELTAS }, { headers })
    if (deltas.length === 0) return count
    const { waiting, applied } = await to.send<Applied>('POST', '/crdt/delta', { deltas })
    if (waiting.length > 0) {
      throw new UsageError(
        `${waiting.length} changes depend on earlier ones, which were acknowledged but never arrived`,
        'Connect the nodes with --peers: they find and transfer the missing changes themselves.',
      )
    }
    await from.send('POST', '/crdt/delta/clear', { version }, headers)
    count += applied
  }
}

interface Difference {
  readonly here?: Entry
  readonly there?: Entry
}

/** Compares two nodes entry by entry, in whatever order they list them. Returns 1 if they differ. */
export async function verifyNodes({ other, json, ...target }: PairOptions, { stdout }: Environment): Promise<number> {
  const mine = new Map<string, Entry>()
  for await (const item of itemsOf(hostApi(target), {})) mine.set(nameOf(item), item)
  const different: Difference[] = []
  let same = 0
  for await (const there of itemsOf(hostApi({ ...target, url: other }), {})) {
    const here = mine.get(nameOf(there))
    mine.delete(nameOf(there))
    if (here !== undefined && canonical(here) === canonical(there)) same += 1
    else different.push({ ...(here !== undefined && { here }), there })
  }
  different.push(...Array.from(mine.values(), (here) => ({ here })))
  const { compare } = new Intl.Collator('en', { numeric: true })
  const idOf = ({ here, there }: Difference): string => (here ?? (there as Entry)).id
  different.sort((x, y) => compare(idOf(x), idOf(y)))
  for (const each of different) printLine(stdout, json ? each : printable(differenceLine(each)))
  if (!json) printLine(stdout, `${same} entries are the same, ${different.length} differ`)
  return different.length > 0 ? 1 : 0
}

function nameOf({ type, id }: Entry): string {
  return `${type}/${id}`
}

function canonical(item: Entry): string {
  const fields = Object.entries(item.metadata).sort(([x], [y]) => (x < y ? -1 : 1))
  return JSON.stringify(fields)
}

function differenceLine({ here, there }: Difference): string {
  const shown = (item: Entry | undefined): string => (item === undefined ? 'nothing' : JSON.stringify(item.metadata))
  return `${nameOf(here ?? (there as Entry))}  ${shown(here)} here, ${shown(there)} there`
}
