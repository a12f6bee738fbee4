/** Operations on named machines. An owner declines those that are moving or live elsewhere, and the caller retries. */
import type { TokenContext } from '@joinery/node'
import type { Procedure } from '@joinery/node/internal'
import { clusterErrorOf } from '../errors.ts'
import type { RunningCluster } from '../running-cluster.ts'

const RETRY_MS = 50
const RETRY_MS_MAX = 10_000

type Ids = readonly [string, ...string[]]
type Run<Input, Result> = (ids: Ids, input: Input) => Result | Promise<Result>

/** `result` is absent if the owner has declined all machines. */
export type ForMachines<Input, Result> = Procedure<
  { readonly ids: readonly string[]; readonly input: Input },
  { readonly done: readonly string[]; readonly result?: Result }
>

/** The owner's side. */
export class MachineOperations {
  readonly #running: RunningCluster
  readonly #writes = new Set<unknown>()

  constructor(running: RunningCluster) {
    this.#running = running
  }

  query<Input, Result>(name: string, run: Run<Input, Result>): ForMachines<Input, Result> {
    return this.#running.gatherer.define(name, { kind: 'query', run: this.#onHeld(run) })
  }

  command<Input, Result>(name: string, run: Run<Input, Result>, reads?: readonly string[]): ForMachines<Input, Result> {
    const tracked: Run<Input, Result> = async (ids, input) => {
      const write = run(ids, input)
      this.#writes.add(write)
      try {
        return await write
      } finally {
        this.#writes.delete(write)
      }
    }
    return this.#running.gatherer.define(name, { kind: 'command', run: this.#onHeld(tracked), ...(reads && { reads }) })
  }

  /** Resolves when the commands that have begun so far have ended. */
  async settled(): Promise<void> {
    // biome-ignore lint/plugin: each caller gets the result of its own command.
    await Promise.allSettled(this.#writes)
  }

  #onHeld<Input, Result>(run: Run<Input, Result>): ForMachines<Input, Result>['run'] {
    const { homes } = this.#running
    return async ({ ids, input }, documents) => {
      const held = new Set(documents)
      const isHere = (id: string, home = homes.documentOf(id)) => held.has(home) && homes.moveIn(home, id) === undefined
      const [first, ...rest] = ids.filter((id) => isHere(id))
      return first === undefined ? { done: [] } : { done: [first, ...rest], result: await run([first, ...rest], input) }
    }
  }
}

export interface Errand<Input, Result> {
  readonly procedure: ForMachines<Input, Result>
  readonly ids: readonly string[]
  /** Returns the input for the owner of some of the machines. */
  readonly inputFor: (ids: readonly string[]) => Input
  readonly context: TokenContext | undefined
}

/** The caller's side. Returns the result of each owner that has run the operation. */
export async function askOwners<Input, Result>(
  { gatherer, homes }: RunningCluster,
  { procedure, ids, inputFor, context }: Errand<Input, Result>,
): Promise<Result[]> {
  const { scheduler } = gatherer.host.parts.options
  const untilMs = scheduler.nowMs() + RETRY_MS_MAX
  const results: Result[] = []
  const left = new Set(ids)
  while (left.size > 0) {
    const placed = [...left].map((id) => ({ id, home: homes.documentOf(id) }))
    const argumentFor = (documents: readonly string[]) => {
      const some = placed.filter(({ home }) => documents.includes(home)).map(({ id }) => id)
      return { ids: some, input: inputFor(some) }
    }
    const documents = [...new Set(placed.map(({ home }) => home))]
    for (const { done, result } of gatherer.whole(await gatherer.gather(procedure, documents, argumentFor, context))) {
      if (done.length > 0) results.push(result as Result)
      for (const id of done) left.delete(id)
    }
    if (left.size === 0) break
    const message = `machine ${JSON.stringify([...left][0])} is moving to another region`
    if (scheduler.nowMs() > untilMs) throw clusterErrorOf({ code: 'PLACEMENT_NO_OWNER', message })
    await new Promise<void>((resolve) => scheduler.after(RETRY_MS, resolve))
  }
  return results
}
