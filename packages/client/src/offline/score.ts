/** Predicts which documents a person opens next, by online logistic regression. Has no I/O. */

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const HALF_LIFE_DAYS = 60
/** The assumed age of an event from before the device's first listing. */
const UNKNOWN_DAYS = 1_000
const LEARNING_RATE = 0.01
const NEGATIVE_SAMPLES = 8

/** An exponentially decaying count of events, as of the last one. */
export type Tally = readonly [count: number, atMs: number]

/** What a device has observed of a document. */
export interface Usage {
  opened?: Tally
  changed?: Tally
  appearedAtMs?: number
  listed?: { readonly version: number } | undefined
}

type Usages = ReadonlyMap<string, Usage>

/** One weight for each value of `featuresOf`, fitted to the edit history of a handbook. */
export const initialWeights: readonly number[] = [0.94, 0.09, 0.17, 1.38, 0.54, 0.8, 0.24]

function daysSince(atMs: number | undefined, nowMs: number): number {
  return atMs === undefined ? UNKNOWN_DAYS : Math.max(0, nowMs - atMs) / DAY_MS
}

function countOf(tally: Tally | undefined, nowMs: number): number {
  return tally ? tally[0] * 0.5 ** (daysSince(tally[1], nowMs) / HALF_LIFE_DAYS) : 0
}

/** Adds an event. The count grows by at most one per hour, so that it does not depend on the refresh interval. */
export function increment(tally: Tally | undefined, nowMs: number): Tally {
  return [countOf(tally, nowMs) + Math.min(1, (daysSince(tally?.[1], nowMs) * DAY_MS) / HOUR_MS), nowMs]
}

const folderOf = (id: string): string => id.slice(0, id.lastIndexOf('/') + 1)

function featuresOf(usages: Usages, nowMs: number): (id: string) => number[] {
  const folders = new Map<string, { openings: number; size: number }>()
  for (const [id, { opened }] of usages) {
    const { openings = 0, size = 0 } = folders.get(folderOf(id)) ?? {}
    folders.set(folderOf(id), { openings: openings + countOf(opened, nowMs), size: size + 1 })
  }
  return (id) => {
    const { opened, changed, appearedAtMs } = usages.get(id) ?? {}
    const { openings = 0, size = 1 } = folders.get(folderOf(id)) ?? {}
    return [
      opened ? 1 : 0,
      opened ? 1 / Math.sqrt(1 + daysSince(opened[1], nowMs)) : 0,
      Math.log1p(countOf(opened, nowMs)),
      -Math.log1p(daysSince(changed?.[1], nowMs)) / 4,
      Math.log1p(countOf(changed, nowMs)),
      Math.log1p((10 * openings) / size),
      -Math.log1p(daysSince(appearedAtMs, nowMs)) / 4,
    ]
  }
}

const dot = (a: readonly number[], b: readonly number[]): number => a.reduce((sum, x, i) => sum + x * (b[i] ?? 0), 0)

/** Returns the ids, most likely first. Among equal scores, as on a new device, the most edited come first. */
export function rank(weights: readonly number[], usages: Usages, nowMs: number): string[] {
  const features = featuresOf(usages, nowMs)
  const scored = [...usages].map(([id, { listed }]) => ({
    id,
    version: listed?.version ?? 0,
    score: dot(weights, features(id)),
  }))
  return scored.sort((a, b) => b.score - a.score || b.version - a.version || (a.id < b.id ? -1 : 1)).map(({ id }) => id)
}

export interface Opening {
  readonly id: string
  readonly atMs: number
}

/** Returns weights that rank the opened document higher against random others. */
function learn(
  weights: readonly number[],
  usages: Usages,
  { id, atMs }: Opening,
  random: () => number,
): readonly number[] {
  if (!usages.has(id)) return weights
  const [features, ids] = [featuresOf(usages, atMs), [...usages.keys()]]
  let next = weights
  for (let sample = 0; sample < NEGATIVE_SAMPLES; sample += 1) {
    const other = features(ids[Math.floor(random() * ids.length)] ?? id)
    const difference = features(id).map((value, i) => value - (other[i] ?? 0))
    const step = LEARNING_RATE / (1 + Math.exp(dot(next, difference)))
    next = next.map((weight, i) => weight + step * (difference[i] ?? 0))
  }
  return next
}

/** Adds an opening to `usages`, and returns the weights learned from it. */
export function countOpening(
  weights: readonly number[],
  usages: Map<string, Usage>,
  opening: Opening,
  random: () => number,
): readonly number[] {
  const next = learn(weights, usages, opening, random)
  const usage = usages.get(opening.id)
  usages.set(opening.id, { ...usage, opened: increment(usage?.opened, opening.atMs) })
  return next
}
