/** Replays a trace. Each device chooses documents in the morning, and is offline for the rest of the day. */
import { Catalog } from '../../packages/client/dist/offline/catalog.js'
import { applyListing } from '../../packages/client/dist/offline/listing.js'
import { countOpening, initialWeights, rank } from '../../packages/client/dist/offline/score.js'

const DAY_MS = 86_400_000
const SIZES = [20, 100]
const DOCUMENTS_MIN = 200
const ACTIVE_DAYS_MIN = 3
const PROGRAM = '0'

function groupBy(items, keyOf) {
  const groups = new Map()
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item])
  return groups
}

const descending = (pairs, key) => [...pairs].sort((a, b) => b[1][key] - a[1][key]).map(([id]) => id)

function list(catalog, revisions, atMs) {
  applyListing(catalog, { atMs, otherTypes: new Map(), revisions })
  for (const [id, { listed }] of catalog.entries) if (!listed) catalog.entries.delete(id)
}

function choices({ catalog, used }, server, nowMs) {
  const own = [...used].filter(([id]) => server.has(id))
  const recent = descending(own, 'atMs')
  return {
    LRU: recent,
    LFU: descending(own, 'count'),
    'LRU, filled up': [...new Set([...recent, ...descending(server, 'changedAtMs')])],
    'keepOffline without learning': rank(initialWeights, catalog.entries, nowMs),
    keepOffline: rank(catalog.summary.weights, catalog.entries, nowMs),
  }
}

function countHits(hits, chosen, needed) {
  for (const [subject, ids] of Object.entries(chosen)) {
    const found = SIZES.map((size) => ids.slice(0, size).filter((id) => needed.has(id)).length)
    hits.set(
      subject,
      found.map((count, i) => count + (hits.get(subject)?.[i] ?? 0)),
    )
  }
}

function open(device, events, random) {
  device.days += 1
  for (const { id, atMs } of events) {
    const { summary, entries } = device.catalog
    summary.weights = countOpening(summary.weights, entries, { id, atMs }, random)
    device.used.set(id, { atMs, count: (device.used.get(id)?.count ?? 0) + 1 })
  }
}

function commit(server, events) {
  for (const { id, action, atMs } of events) {
    if (action === 'delete') server.delete(id)
    else server.set(id, { changedAtMs: atMs, version: (server.get(id)?.version ?? 0) + 1 })
  }
}

export function hitRates(trace) {
  const [server, devices, hits] = [new Map(), new Map(), new Map()]
  let [total, state] = [0, 1]
  const random = () => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }
  for (const [morningMs, events] of groupBy(trace, ({ atMs }) => atMs - (atMs % DAY_MS))) {
    const openings = events.filter(({ person, action }) => person !== PROGRAM && action !== 'delete')
    for (const [person, own] of groupBy(openings, (event) => event.person)) {
      const device = devices.get(person) ?? { catalog: new Catalog(undefined, person), used: new Map(), days: 0 }
      devices.set(person, device)
      list(device.catalog, server, morningMs)
      if (device.days >= ACTIVE_DAYS_MIN && server.size >= DOCUMENTS_MIN) {
        const needed = new Set(own.map(({ id }) => id).filter((id) => server.has(id)))
        total += needed.size
        countHits(hits, choices(device, server, morningMs), needed)
      }
      open(device, own, random)
    }
    commit(server, events)
  }
  return [...hits].flatMap(([subject, counts]) =>
    counts.map((count, i) => ({
      subject,
      metric: `hits with ${SIZES[i]}`,
      value: (100 * count) / total,
      unit: '%',
      runs: 1,
    })),
  )
}
