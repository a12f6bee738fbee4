import { actions, isAllowed } from './actions.ts'
import { check } from './checks.ts'
import { choose, type History } from './history.ts'
import { Violation } from './oracle/judge.ts'
import { Stuck, scheduler } from './runtime/scheduler.ts'
import { start } from './start.ts'
import { World } from './world/world.ts'

export interface Outcome {
  readonly violation: Violation | undefined
  /** A hash of the log, and of all traffic to and from the server, with its times and the number of tasks before it. */
  readonly trace: string
  readonly log: readonly string[]
}

export async function play({ seed, features, steps }: History): Promise<Outcome> {
  scheduler.reset(seed)
  const world = new World(new Set(features))
  const [log, errors]: [string[], unknown[]] = [[], []]
  const onError = (error: unknown) => errors.push(error)
  process.on('uncaughtException', onError)
  try {
    await start(world)
    for (const step of steps.filter(({ action }) => isAllowed(action, features))) {
      const page = choose(world.pages, step.page)!
      const effect = await actions[step.action]!.run(world, page, step)
      const who = `${page.device.name} (page ${step.page % world.pages.length})`
      log.push(`${who} ${step.action}${typeof effect === 'string' ? ` ${effect}` : ''}, then ${step.waitMs} ms`)
      await scheduler.pass(step.waitMs)
    }
    await check(world)
  } catch (error) {
    onError(error)
  } finally {
    process.off('uncaughtException', onError)
  }
  const trace = world.server.trace.update(log.join()).digest('hex').slice(0, 16)
  return { violation: errors.map(asViolation)[0], trace, log }
}

function asViolation(error: unknown): Violation {
  if (error instanceof Violation) return error
  if (error instanceof Stuck) return new Violation('stuck', error.message)
  return new Violation('error', (error instanceof Error && error.stack) || String(error))
}
