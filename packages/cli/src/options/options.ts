/** Shared helpers for parsing options and environment variables. */
import type { Command, Option } from 'commander'
import { UsageError } from '../failures/failure.ts'
import type { Environment } from '../process/environment.ts'
import { checkVariable } from './protecting-variables.ts'

/** The path argument that means standard output. */
export const STDOUT = '-'

export const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const
export type LogLevel = (typeof logLevels)[number]

/** The options of every command that works on a store. */
export interface StoreFlags {
  readonly store: string
  readonly json: boolean
}

export function logLevel(value: string): LogLevel {
  return choice('--log-level (LOG_LEVEL)', value, logLevels)
}

export function logLevelFlag(command: Command): Command {
  return command.option('--log-level <level>', `${logLevels.join(', ')} (env LOG_LEVEL, default info)`, logLevel)
}

export function choice<Choice extends string>(option: string, text: string, choices: readonly Choice[]): Choice {
  const chosen = choices.find((known) => known === text)
  if (chosen !== undefined) return chosen
  throw new UsageError(`${option} cannot be ${JSON.stringify(text)}`, `Expected one of: ${choices.join(', ')}.`)
}

/** Matches `(env NAME, default VALUE)` in an option's help text. */
const fallback = /\(env (\w+)(?:, default "?([^;")]+))?/

/** The option values that `applyFallbacks` adds. */
export interface FallbackFlags {
  /** The reason for each invalid variable that was replaced by its default. The command must report them. */
  readonly ignoredVariables?: readonly string[]
}

/** Released versions start whatever these variables contain, and other programs use the same names. */
const tolerated = /^(GOSSIP_\w+|ANTI_ENTROPY_INTERVAL)$/

/** Fills in omitted options from the environment variable or default named in their help text. */
export function applyFallbacks(command: Command, variables: Environment['variables']): void {
  for (const option of command.options) {
    const [, variable, usual] = fallback.exec(option.description) ?? []
    const name = option.attributeName()
    if (variable === undefined || command.getOptionValueSource(name) === 'cli') continue
    checkVariable(variable, variables)
    const text = set(variables[variable]) ?? usual
    const { parseArg } = option
    if (option.isBoolean()) command.setOptionValue(name, truth(variable, text))
    else if (tolerated.test(variable)) command.setOptionValue(name, parseOrDefault(command, option, text, usual))
    else if (text !== undefined || parseArg === collectAll) {
      command.setOptionValue(name, parseArg ? parseArg(text ?? '', undefined) : text)
    }
  }
}

function parseOrDefault(command: Command, { parseArg }: Option, text = '', usual = ''): unknown {
  try {
    return parseArg?.(text, undefined)
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    command.setOptionValue('ignoredVariables', collect(error.message, command.getOptionValue('ignoredVariables')))
    return parseArg?.(usual, undefined)
  }
}

/** Collects the values of an option that can be repeated. */
export function collect(value: string, before: readonly string[] = []): string[] {
  return [...before, value]
}

/** Like `collect`, but also splits comma-separated values. Such options default to an empty list. */
export function collectAll(values: string, before: readonly string[] = []): string[] {
  return [...before, ...listed(values)]
}

export function listed(values: string): string[] {
  return values
    .split(',')
    .map((value) => value.trim())
    .filter((value) => value !== '')
}

/** An empty variable counts as unset. */
export function set(value: string | undefined): string | undefined {
  return value === '' ? undefined : value
}

type Defined<T> = { readonly [Name in keyof T]?: Exclude<T[Name], undefined> }

/** Removes undefined properties, so that the result satisfies `exactOptionalPropertyTypes`. */
export function defined<T extends object>(members: T): Defined<T> {
  return Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined)) as Defined<T>
}

/** Parses a non-negative integer. */
export function wholeNumber(option: string, text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text)
  throw new UsageError(`${option} is ${JSON.stringify(text)}, not a whole number`, 'Expected a non-negative integer.')
}

const UNITS_BYTES = { '': 1, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 } as const

/** Parses a size such as `500MiB`, or a plain number of bytes. */
export function bytes(option: string, text: string): number {
  const [, count = '', unit = '?'] = /^(\d{1,15})(KiB|MiB|GiB|)$/.exec(text) ?? []
  const size = Number(count) * (UNITS_BYTES[unit as keyof typeof UNITS_BYTES] ?? Number.NaN)
  if (Number.isSafeInteger(size)) return size
  throw new UsageError(
    `${option} is ${JSON.stringify(text)}, not a valid size`,
    'Use a whole number of KiB, MiB or GiB, as in 500MiB.',
  )
}

const UNITS_MS = { m: 60_000, h: 3_600_000, d: 86_400_000 } as const
const DAYS_MAX = 36_500

/** Parses a duration such as `90d`, `12h` or `30m` into milliseconds. */
export function durationMs(option: string, text: string): number {
  const [, count = '', unit = ''] = /^([1-9]\d{0,9})([mhd])$/.exec(text) ?? []
  const ms = Number(count) * (UNITS_MS[unit as keyof typeof UNITS_MS] ?? 0)
  if (ms > 0 && ms <= DAYS_MAX * UNITS_MS.d) return ms
  throw new UsageError(`${option} is ${JSON.stringify(text)}, not a valid duration`, 'Use m, h or d, as in 90d or 12h.')
}

/** Parses a boolean environment variable. Returns false if it is unset. */
export function truth(name: string, value: string | undefined): boolean {
  if (value === undefined || value === '' || value === '0' || value === 'false') return false
  if (value === '1' || value === 'true') return true
  throw new UsageError(`${name} is ${JSON.stringify(value)}, which is not a boolean`, 'Set it to true or false.')
}

/** Returns the first of the named options that is on the command line, such as `--store`. */
export function givenFlag(command: Command, ...names: string[]): string | undefined {
  return command.options.find(
    (option) => names.includes(option.name()) && command.getOptionValueSource(option.attributeName()) === 'cli',
  )?.long
}
