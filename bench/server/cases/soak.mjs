/** The memory of a server under a long load: heap, external and resident memory after a collection. */
import { setTimeout as pause } from 'node:timers/promises'
import { slope } from '../../lib/statistics.mjs'

const MINUTES = 30
const SAMPLE_MINUTES = 3
const MINUTE_MS = 60_000
const QUICK_MINUTE_MS = 600
/** Time for the ramp before the load, and for edits that arrive after it. */
const MARGIN_MS = 180_000
const MB = 1024 * 1024

const minutes = Array.from({ length: MINUTES / SAMPLE_MINUTES }, (_, i) => (i + 1) * SAMPLE_MINUTES)
const KINDS = ['heap', 'rss']

async function sample(pair, minuteMs) {
  const samples = []
  for (const _ of minutes) {
    await pause(SAMPLE_MINUTES * minuteMs)
    samples.push(await pair.memory(true))
  }
  return samples
}

/** The samples of one kind in MB, and their growth per minute in percent of their mean. */
function figuresOf(kind, samples) {
  const sizes = samples.map((memory) => memory[kind] / MB)
  const mean = sizes.reduce((sum, size) => sum + size, 0) / sizes.length
  return [
    ...minutes.map((minute, i) => [`${kind}-${minute}`, sizes[i]]),
    [`${kind}-slope`, (100 * slope(sizes)) / SAMPLE_MINUTES / mean],
  ]
}

const metricsOf = (kind) => [
  ...minutes.map((minute) => [`${kind}-${minute}`, { unit: 'MB' }]),
  [`${kind}-slope`, { unit: '%/minute' }],
]

export const soak = {
  name: 'soak',
  readsHeap: true,
  rounds: 1,
  only: ['joinery-sqlite'],
  metrics: {
    rate: { unit: 'edits/s', more: true },
    delivered: { unit: '%', more: true },
    ...Object.fromEntries(KINDS.flatMap(metricsOf)),
  },
  async measure(pair, { quick }) {
    const minuteMs = quick ? QUICK_MINUTE_MS : MINUTE_MS
    const clients = { groups: 200, size: 2, rampSeconds: quick ? 1.5 : 3 }
    const { max } = await pair.load({ do: 'hold', ...clients }, MARGIN_MS)
    const rate = max / 2
    const seconds = (MINUTES * minuteMs) / 1000
    const [{ delivered }, samples] = await Promise.all([
      pair.load({ do: 'go-on', rate, seconds }, MINUTES * minuteMs + MARGIN_MS),
      sample(pair, minuteMs),
    ])
    const figures = KINDS.flatMap((kind) => figuresOf(kind, samples))
    return { rate, delivered: 100 * delivered, ...Object.fromEntries(figures) }
  },
}
