/** A loggable form of an error: its type, code and stack, without user data. */
import { truncate } from '@joinery/core/internal'

export interface FailureShown {
  readonly type: string
  readonly code?: string
  /** The message, included only if the error has a code. Other errors, such as parse errors, may quote user input. */
  readonly message?: string
  /** The stack frames, innermost first. */
  readonly at?: readonly string[]
  readonly cause?: FailureShown
}

const CAUSES_MAX = 4
const FRAMES_MAX = 12
const MESSAGE_UNITS_MAX = 300
const codeShape = /^[A-Z0-9_]{1,60}$/
const frameShape = /^\s+at /

/**
 * Converts an error to a loggable form, omitting other properties, such as a row quoted by a database. Do not log the
 * result as `err`: loggers treat that field specially.
 */
export function shownFailure(thrown: unknown, causes: number = CAUSES_MAX): FailureShown {
  if (!(thrown instanceof Error)) return { type: typeof thrown }
  const { name, message, stack, cause } = thrown
  const code = (thrown as { readonly code?: unknown }).code
  const hasCode = typeof code === 'string' && codeShape.test(code)
  // Skip the message at the start of the stack. It may span several lines.
  const below = stack?.slice(message === '' ? 0 : stack.indexOf(message) + message.length)
  const frames = below?.split('\n').filter((line) => frameShape.test(line)) ?? []
  return {
    type: name,
    ...(hasCode && { code, message: truncate(message, MESSAGE_UNITS_MAX) }),
    ...(frames.length > 0 && { at: frames.slice(0, FRAMES_MAX).map((frame) => frame.trim()) }),
    ...(cause !== undefined && causes > 0 && { cause: shownFailure(cause, causes - 1) }),
  }
}
