import { isAllowed } from './actions.ts'
import { effective, type History } from './history.ts'
import { play } from './play.ts'

/** Removes steps and features for as long as the history fails in the same way. */
export async function shrink(history: History, kind: string): Promise<History> {
  let best = history
  const attempt = async (change: Partial<History>) => {
    const candidate = { ...best, ...change }
    if ((await play(candidate)).violation?.kind === kind) best = candidate
  }
  const dropFeatures = async () => {
    for (const feature of best.features) {
      const features = effective(best.features.filter((each) => each !== feature))
      await attempt({ features, steps: best.steps.filter(({ action }) => isAllowed(action, features)) })
    }
  }
  await dropFeatures()
  for (const size of [16, 8, 4, 2, 1]) {
    for (let end = best.steps.length; end >= size; end -= size)
      await attempt({ steps: best.steps.toSpliced(end - size, size) })
  }
  await dropFeatures()
  return best
}
