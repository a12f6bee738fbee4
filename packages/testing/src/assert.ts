/** Assertions that need no test framework. */
import { CoreError, type CoreErrorCode } from '@joinery/core'

export function assert(held: boolean, message: string): asserts held {
  if (!held) throw new Error(message)
}

export function assertEqual(actual: unknown, expected: unknown, what: string): void {
  const a = JSON.stringify(actual)
  const b = JSON.stringify(expected)
  if (a !== b) throw new Error(`${what}\n  actual:   ${a}\n  expected: ${b}`)
}

export function assertBytes(actual: Uint8Array, expected: Uint8Array, what: string): void {
  if (equalBytes(actual, expected)) return
  throw new Error(`${what}\n  actual:   ${actual.toHex()}\n  expected: ${expected.toHex()}`)
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i += 1) if (a[i] !== b[i]) return false
  return true
}

/** Returns the code of the `CoreError` that `run` throws, or undefined if it succeeds. Rethrows other errors. */
export function refusal(run: () => unknown): CoreErrorCode | undefined {
  try {
    run()
    return undefined
  } catch (error) {
    if (error instanceof CoreError) return error.code
    throw error
  }
}

/** Returns the result of `run`, or undefined if it throws a `CoreError` with one of these codes. */
export function unlessRefused<T>(codes: readonly CoreErrorCode[], run: () => T): T | undefined {
  try {
    return run()
  } catch (error) {
    if (error instanceof CoreError && codes.includes(error.code)) return undefined
    throw error
  }
}
