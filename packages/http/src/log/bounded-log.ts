/**
 * A log of requests and sessions. Each kind of line has its own rate limit, so callers cannot flood the log and
 * refusals cannot crowd out successes. The number of dropped lines is reported in the next line of the same kind.
 */
import { truncate } from '@joinery/core/internal'
import { TokenBucket } from '@joinery/sync'
import type { Logger } from 'pino'
import type { HttpLimits } from '../limits.ts'
import { shownFailure } from './failure.ts'

/** The fields of a log line: ids, names, counts and codes. Never bodies, values or keys. */
export type LogMembers = Readonly<Record<string, string | number | boolean | undefined>>

/** A request log that is rate-limited, so that clients cannot flood it. */
export interface BoundedLog {
  /** Logs a successful request. */
  done(members: LogMembers, message: string): void
  /** Logs at debug level, without a rate limit. */
  detail(members: LogMembers, message: string): void
  /** Logs a request that was rejected with an error response. */
  refused(members: LogMembers, message: string): void
  /** Logs an unexpected failure at error level. */
  failed(error: unknown, members: LogMembers, message: string): void
}

export interface BoundedLogOptions {
  readonly logger: Logger
  /** Returns the current time in milliseconds. */
  readonly now: () => number
  readonly limits: Pick<HttpLimits, 'logLinesPerSecondMax' | 'logLinesBurstMax'>
  /** Called for each line that the rate limit drops. */
  readonly onLeftOut?: (() => void) | undefined
}

type Write = (line: object, message: string) => void

export function boundedLog({ logger, now, limits, onLeftOut }: BoundedLogOptions): BoundedLog {
  const kind = (write: Write): Write => {
    const bucket = new TokenBucket(limits.logLinesPerSecondMax, limits.logLinesBurstMax, now())
    let leftOut = 0
    return (line, message) => {
      if (bucket.take(now()) > 0) {
        leftOut += 1
        onLeftOut?.()
        return
      }
      write(leftOut === 0 ? line : { ...line, leftOut }, message)
      leftOut = 0
    }
  }
  const done = kind((line, message) => logger.info(line, message))
  const refused = kind((line, message) => logger.info(line, message))
  const failed = kind((line, message) => logger.error(line, message))
  return {
    done,
    detail: (members, message) => logger.debug(members, message),
    refused,
    failed: (error, members, message) => failed({ ...members, failure: shownFailure(error) }, message),
  }
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern is meant to match them.
const control = /[\u0000-\u001f\u007f-\u009f]/g
const TEXT_UNITS_MAX = 256

/** Makes an untrusted string safe to log by truncating it and replacing control characters. */
export function loggable(text: string): string {
  return truncate(text, TEXT_UNITS_MAX).replace(control, '\ufffd')
}
