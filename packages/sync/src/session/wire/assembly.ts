/** Reassembles a payload from parts that arrive in order. Never allocates more than the size limit. */
import { explain } from '@joinery/core/internal'
import { SessionRefusal } from './refusal.ts'

interface Part {
  readonly total: number
  readonly offset: number
  readonly payload: Uint8Array
}

export class Assembly {
  declare readonly name: string
  declare readonly bytes: Uint8Array
  offset = 0

  /** @param name identifies the payload that a part belongs to. */
  constructor(name: string, total: number, bytesMax: number) {
    if (total > bytesMax)
      throw new SessionRefusal('payload_too_large', explain(`payload size ${total} exceeds ${bytesMax}`))
    this.name = name
    this.bytes = new Uint8Array(total)
  }

  get isWhole(): boolean {
    return this.offset === this.bytes.length
  }

  /** Appends the payload's next part. Throws `SessionRefusal` (`malformed`) if it is out of order. */
  add({ total, offset, payload }: Part): void {
    if (
      total !== this.bytes.length ||
      offset !== this.offset ||
      offset + payload.length > total ||
      payload.length === 0
    ) {
      throw new SessionRefusal('malformed', explain('payload parts are out of order'))
    }
    this.bytes.set(payload, offset)
    this.offset += payload.length
  }
}
