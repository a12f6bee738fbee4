import { environment, scheduler } from './scheduler.ts'

/** Holds back the tasks of some lanes while it is closed. */
export class Gate {
  #held: (() => void)[] | undefined

  close(): void {
    this.#held ??= []
  }

  open(): void {
    const held = this.#held ?? []
    this.#held = undefined
    for (const task of held) task()
  }

  pass(task: () => void): void {
    if (this.#held === undefined) task()
    else this.#held.push(task)
  }
}

/** Delivers tasks in order, each after a random delay. */
export class Lane {
  readonly #delayMsMax: number
  readonly #gate: Gate
  #lastMs = 0

  constructor(delayMsMax: number, gate = new Gate()) {
    this.#delayMsMax = delayMsMax
    this.#gate = gate
  }

  push(task: () => void, to = environment): void {
    this.#lastMs = Math.max(this.#lastMs, scheduler.nowMs + scheduler.random.below(this.#delayMsMax + 1))
    const arrive = () => this.#gate.pass(() => scheduler.after(0, task, to))
    scheduler.after(this.#lastMs - scheduler.nowMs, arrive, environment)
  }

  /** Resolves in the current process when it is the caller's turn. */
  turn(): Promise<void> {
    return new Promise((resolve) => this.push(resolve, scheduler.current))
  }
}
