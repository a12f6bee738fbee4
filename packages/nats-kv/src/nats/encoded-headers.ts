import { MsgHdrsImpl } from '@nats-io/transport-node'

/**
 * Headers that can only be published. The client's own validate and encode each name for every message, which is a
 * large part of the cost of a write. Values must not contain line breaks.
 */
export class EncodedHeaders extends MsgHdrsImpl {
  readonly #bytes: Uint8Array

  /** Headers whose value is undefined are left out. */
  constructor(named: Readonly<Record<string, string | number | undefined>>) {
    super()
    let text = 'NATS/1.0\r\n'
    for (const name in named) if (named[name] !== undefined) text += `${name}: ${named[name]}\r\n`
    this.#bytes = Buffer.from(`${text}\r\n`)
  }

  override encode(): Uint8Array {
    return this.#bytes
  }
}
