/**
 * Bounds what one request to a server may create. A small input can ask for much: a patch that copies its own result,
 * or a table whose rows are padded. The code that creates nodes and bytes therefore pays for them as it goes, and is
 * stopped before the work is done. Outside `withBudget`, nothing is counted.
 */
import { refuse } from './errors.ts'

/** What is left. A node is about the time and memory of one edited container. */
export interface Budget {
  nodes: number
  bytes: number
  /** The message of the refusal. */
  readonly exceeded: string
}

type Charge = (nodes: number, bytes: number) => void

let current: Charge | undefined

/** Charges the synchronous work of `run` to a budget, or to none. */
export function withBudget<R>(budget: Budget | undefined, run: () => R): R {
  return charging(budget && chargeTo(budget), run)
}

export const withoutBudget = <R>(run: () => R): R => charging(undefined, run)

function chargeTo(budget: Budget): Charge {
  return (nodes, bytes) => {
    budget.nodes -= nodes
    budget.bytes -= bytes
    if (budget.nodes < 0 || budget.bytes < 0) refuse('CORE_LIMIT_EXCEEDED', budget.exceeded)
  }
}

function charging<R>(charge: Charge | undefined, run: () => R): R {
  const outer = current
  current = charge
  try {
    return run()
  } finally {
    current = outer
  }
}

/** Throws `CORE_LIMIT_EXCEEDED` once the budget is used up. */
export function spend(nodes: number, bytes = 0): void {
  current?.(nodes, bytes)
}

/** The cost of a plain object or array, and of a scalar. */
export const PLAIN_NODES: number = 1 / 8
export const SCALAR_NODES: number = 1 / 64

/** Charges a pass over a plain value. */
export function spendOnJson(value: unknown): void {
  if (typeof value !== 'object' || value === null) spend(SCALAR_NODES, typeof value === 'string' ? value.length : 0)
  else {
    spend(PLAIN_NODES)
    for (const member of Object.values(value)) spendOnJson(member)
  }
}
