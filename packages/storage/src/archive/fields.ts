/** Reads and type-checks the fields of an archive line. Long strings are joined from the preceding `part` lines. */
import { DataError } from './errors.ts'
import type { Line } from './lines.ts'

export class Fields {
  readonly number: number
  readonly #line: Line
  readonly #pieces: readonly string[]
  readonly #left: Set<string>
  #used = 0

  constructor(line: Line, number: number, pieces: readonly string[]) {
    this.#line = line
    this.number = number
    this.#pieces = pieces
    this.#left = new Set(Object.keys(line))
    this.#left.delete('sum')
    this.#left.delete('kind')
  }

  get kind(): unknown {
    return this.#line.kind
  }

  has(name: string): boolean {
    return Object.hasOwn(this.#line, name)
  }

  text(name: string): string {
    const value = this.#take(name)
    const count = piecesOf(value)
    if (typeof value !== 'string' && count === undefined) throw this.damaged(`"${name}" must be a string`)
    const text = count === undefined ? (value as string) : this.#join(count)
    // Reject lone surrogates, which a store would replace with U+FFFD.
    if (/\p{Surrogate}/u.test(text)) throw this.damaged(`"${name}" must be well-formed Unicode`)
    return text
  }

  bytes(name: string): Uint8Array {
    const bytes = fromBase64(this.text(name))
    if (!bytes) throw this.damaged(`"${name}" must be base64`)
    return bytes
  }

  whole(name: string): number {
    const value = this.#take(name)
    if (typeof value !== 'number' || !Number.isSafeInteger(value))
      throw this.damaged(`"${name}" must be a whole number`)
    return value
  }

  flag(name: string): boolean {
    const value = this.#take(name)
    if (typeof value !== 'boolean') throw this.damaged(`"${name}" must be true or false`)
    return value
  }

  /** Skips a field that is only for human readers. */
  skip(name: string): void {
    this.#left.delete(name)
  }

  /** Skips the `part` lines of a string that is only for human readers. */
  skipPieces(name: string): void {
    if (this.has(name)) this.#join(this.whole(name))
  }

  /** Throws if the line has unknown fields or unused `part` lines. */
  end(): void {
    const [name] = this.#left
    if (name !== undefined) throw this.damaged(`unexpected field ${JSON.stringify(name)}`)
    if (this.#used !== this.#pieces.length) throw this.damaged('unexpected "part" lines before this record')
  }

  damaged(rule: string): DataError {
    return new DataError('DATA_DAMAGED', rule, { line: this.number })
  }

  #take(name: string): unknown {
    this.#left.delete(name)
    return this.has(name) ? this.#line[name] : undefined
  }

  #join(count: number): string {
    const pieces = this.#pieces.slice(this.#used, this.#used + count)
    if (count < 1 || pieces.length !== count)
      throw this.damaged('expected "part" lines with the data of this record before it')
    this.#used += count
    return pieces.join('')
  }
}

function piecesOf(value: unknown): number | undefined {
  if (typeof value !== 'object' || value === null || !('parts' in value)) return undefined
  const { parts } = value
  return typeof parts === 'number' && Number.isSafeInteger(parts) && Object.keys(value).length === 1 ? parts : undefined
}

/** Decodes canonical base64. Returns undefined for invalid characters, missing padding or nonzero trailing bits. */
function fromBase64(text: string): Uint8Array | undefined {
  if (text.length % 4 !== 0 || /[^A-Za-z0-9+/=]/.test(text)) return undefined
  const padding = text.endsWith('==') ? 2 : text.endsWith('=') ? 1 : 0
  const bytes = Buffer.from(text, 'base64')
  if (bytes.length !== (text.length / 4) * 3 - padding) return undefined
  const lastBytes = bytes.subarray(Math.max(0, bytes.length - (3 - padding)))
  return lastBytes.toString('base64') === text.slice(-4) || bytes.length === 0 ? new Uint8Array(bytes) : undefined
}
