/**
 * Simulated time. Every task belongs to a process, and so do the promise callbacks that follow it. Processes must
 * therefore reach each other only through tasks. A process crashes by losing its tasks.
 */
import { seededRandom } from '../../../packages/testing/src/random.ts'

const START_MS = 1.8e12
/** The simulated time within which anything must finish once the faults have ended. */
const PATIENCE_MS = 180_000
const OVERDUE_MS = 1_000
const TASKS_PER_INSTANT_MAX = 100_000

const { setImmediate: realImmediate } = globalThis
/** Resolves when all promise callbacks that are due have run. */
const realTurn = () => new Promise((resolve) => realImmediate(resolve))

export class Process {
  isAlive = true
  /** The browser globals of a page. */
  globals: Readonly<Record<string, unknown>> = {}
  readonly clock: { skewMs: number }
  /** What the operating system releases when the process ends. */
  readonly resources = new Set<() => void>()

  constructor(clock = { skewMs: 0 }) {
    this.clock = clock
  }

  kill(): void {
    this.isAlive = false
    for (const release of this.resources) scheduler.after(0, release, environment)
    this.resources.clear()
  }
}

/** Owns the tasks of networks and disks, and never ends. */
export const environment = new Process()

interface Task {
  dueMs: number
  readonly process: Process
  readonly run: () => void
}

export class Stuck extends Error {}

class Scheduler {
  nowMs = START_MS
  current = environment
  /** Draws delays and the product's random numbers. The steps of a history do not depend on it. */
  random = seededRandom(0)
  /** The number of tasks that have run. */
  taskCount = 0
  /** The next task is the last. */
  #tasks: Task[] = []
  #tasksAtInstant = 0
  readonly #realWork: Promise<unknown>[] = []

  reset(seed: number): void {
    this.nowMs = START_MS
    this.current = environment
    this.random = seededRandom(seed)
    this.taskCount = 0
    this.#tasks = []
    this.#tasksAtInstant = 0
  }

  /** Returns a function that cancels the task. */
  after(ms: number, run: () => void, process = this.current): () => void {
    const task = { dueMs: this.nowMs + ms, process, run }
    this.#tasks.splice(this.#tasks.findLastIndex(({ dueMs }) => dueMs > task.dueMs) + 1, 0, task)
    return () => {
      const index = this.#tasks.indexOf(task)
      if (index >= 0) this.#tasks.splice(index, 1)
    }
  }

  delay(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve))
  }

  /** Prolongs the current task until real work, such as reading a blob, has finished. */
  include<T>(work: Promise<T>): Promise<T> {
    this.#realWork.push(Promise.allSettled([work]))
    return work
  }

  /** Makes work on another thread take one simulated millisecond, however long it really takes. */
  adopt<T>(work: Promise<T>): Promise<T> {
    void this.include(work)
    return this.delay(1).then(() => work)
  }

  /** Runs a function in a process, and lets time pass until its result has settled. */
  async call<T>(process: Process, run: () => T): Promise<Awaited<T>> {
    let isSettled = false
    const result = new Promise<void>((start) => this.after(0, start, process)).then(run)
    void Promise.allSettled([result]).then(() => {
      isSettled = true
    })
    await this.until(
      () => isSettled,
      () => `${run}`,
    )
    return await result
  }

  async pass(ms: number): Promise<void> {
    const endMs = this.nowMs + ms
    while (await this.#runNext(endMs));
    this.nowMs = endMs
  }

  /** Suspends all machines for a while. Their timers fire once, after the messages that were under way. */
  skip(ms: number): void {
    for (const task of this.#tasks) task.dueMs = Math.min(task.dueMs, this.nowMs + OVERDUE_MS) + ms
    this.nowMs += ms
  }

  async until(holds: () => boolean, describe: () => string): Promise<void> {
    const endMs = this.nowMs + PATIENCE_MS
    while (!holds()) if (!(await this.#runNext(endMs))) throw new Stuck(describe())
  }

  async #runNext(endMs: number): Promise<boolean> {
    const task = this.#tasks.at(-1)
    if (task === undefined || task.dueMs > endMs) return false
    this.#tasks.pop()
    if (!task.process.isAlive) return true
    this.#tasksAtInstant = task.dueMs === this.nowMs ? this.#tasksAtInstant + 1 : 0
    if (this.#tasksAtInstant > TASKS_PER_INSTANT_MAX) throw new Stuck('time stands still')
    this.nowMs = task.dueMs
    this.taskCount += 1
    this.current = task.process
    try {
      task.run()
    } finally {
      await realTurn()
      while (this.#realWork.length > 0) await Promise.all(this.#realWork.splice(0)).then(realTurn)
      this.current = environment
    }
    return true
  }
}

export const scheduler = new Scheduler()
