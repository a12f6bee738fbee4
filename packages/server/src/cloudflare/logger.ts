/** Logs objects to the console, whose fields Workers Logs indexes. */
import type { Logger } from 'pino'

export const logLevels = ['debug', 'info', 'warn', 'error', 'fatal'] as const
type Level = (typeof logLevels)[number]

/** Returns the part of pino's interface that the server calls. Pino itself needs threads and file descriptors. */
export function consoleLogger(lowest: Level, about: object = {}): Logger {
  const writer = (level: Level) => (members: unknown, message?: string) => {
    if (logLevels.indexOf(level) < logLevels.indexOf(lowest)) return
    const line = typeof members === 'object' ? { ...members, message } : { message: members }
    globalThis.console[level === 'fatal' ? 'error' : level]({ level, ...about, ...line })
  }
  return Object.fromEntries(logLevels.map((level) => [level, writer(level)])) as Pick<Logger, Level> as Logger
}
