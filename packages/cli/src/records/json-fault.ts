import { parse } from 'lossless-json'

interface JsonFault {
  readonly what: string
  /** The offset of the error in the JSON string. */
  readonly at: number
}

/** Returns the position and reason of a JSON syntax error. `JSON.parse` often reports no position. */
export function jsonFault(text: string): JsonFault {
  try {
    parse(text, null, { onDuplicateKey: ({ newValue }) => newValue })
    return { what: 'invalid JSON', at: 0 }
  } catch (error) {
    if (error instanceof RangeError) return { what: 'the value is nested too deeply', at: 0 }
    const { message } = error as Error
    const [, what = message, at = 0] = /^(.*) at position (\d+)$/s.exec(message) ?? []
    return { what, at: Number(at) }
  }
}
