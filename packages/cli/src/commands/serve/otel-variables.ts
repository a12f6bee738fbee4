/** Reads environment variables as the OpenTelemetry SDK specifies: invalid values are reported and ignored. */
import { readFileSync } from 'node:fs'
import { decodeText } from '@joinery/core/internal'
import { listed, set } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'

/** The maximum delay of a Node timer. */
const INTEGER_MAX = 2 ** 31 - 1

export class OtelVariables {
  readonly #variables: Environment['variables']
  readonly #warn: (message: string) => void

  constructor(variables: Environment['variables'], warn: (message: string) => void) {
    this.#variables = variables
    this.#warn = warn
  }

  text(name: string): string | undefined {
    return set(this.#variables[name]?.trim())
  }

  /** Reads an exporter setting. The trace-specific variable takes precedence over the general one. */
  exporter<Value>(setting: string, read: (name: string) => Value | undefined): Value | undefined {
    return read(`OTEL_EXPORTER_OTLP_TRACES_${setting}`) ?? read(`OTEL_EXPORTER_OTLP_${setting}`)
  }

  /** Parses a variable and warns if it is invalid. The warning omits the value, which may be secret. */
  parsed<Value>(name: string, expected: string, parse: (text: string) => Value | undefined): Value | undefined {
    const text = this.text(name)
    const value = text === undefined ? undefined : parse(text)
    if (text !== undefined && value === undefined) this.#warn(`${name} is ignored: expected ${expected}`)
    return value
  }

  choice<const Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    return this.parsed(name, `one of ${choices.join(', ')}`, (text) =>
      choices.find((one) => one === text.toLowerCase()),
    )
  }

  integer(name: string, min: number): number | undefined {
    return this.parsed(name, `an integer of at least ${min}`, (text) =>
      /^\d+$/.test(text) && Number(text) >= min ? Math.min(Number(text), INTEGER_MAX) : undefined,
    )
  }

  /** Reads a timeout in milliseconds, where 0 means no limit. */
  timeout(name: string): number | undefined {
    const ms = this.integer(name, 0)
    return ms === 0 ? INTEGER_MAX : ms
  }

  pairs(name: string): Readonly<Record<string, string>> | undefined {
    return this.parsed(name, 'name=value,name=value, with percent-encoded values', pairsIn)
  }

  /** Reads the file whose path is in the given variable. */
  file(name: string): string | undefined {
    const path = this.text(name)
    try {
      return path === undefined ? undefined : decodeText(readFileSync(path))
    } catch (error) {
      this.#warn(`${name} is ignored: the file cannot be read (${(error as Error).message})`)
      return undefined
    }
  }
}

/** Reads `name=value,name=value`. Returns undefined if any part is malformed. */
export function pairsIn(text: string): Readonly<Record<string, string>> | undefined {
  const pairs: [string, string][] = []
  for (const pair of listed(text)) {
    const [, name, value = ''] = /^([^\s=]+)\s*=\s*(.*)$/.exec(pair) ?? []
    if (name === undefined) return undefined
    try {
      pairs.push([name, decodeURIComponent(value)])
    } catch {
      // Malformed percent-encoding. The caller reports it.
      return undefined
    }
  }
  return Object.fromEntries(pairs)
}
