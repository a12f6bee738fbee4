/** Buffers a document until its initial download is complete, so that nobody can edit an outdated state. */

import { explain } from '@joinery/core/internal'
import { SessionRefusal } from '../wire/refusal.ts'
import { TRANSFER_BYTES_MAX } from './receiver.ts'
import type { Position } from './remote-types.ts'

interface Part {
  readonly payload: Uint8Array
  /** The server's log position after this part. */
  readonly position: Position
}

export class PartialDocument {
  #parts: Part[] = []
  #bytes = 0

  get isEmpty(): boolean {
    return this.#parts.length === 0
  }

  /** Buffers a payload. Throws `SessionRefusal` if the document becomes too large. */
  add(payload: Uint8Array, position: Position): void {
    this.#bytes += payload.length
    if (this.#bytes > TRANSFER_BYTES_MAX) {
      throw new SessionRefusal('payload_too_large', explain(`a document must be at most ${TRANSFER_BYTES_MAX} bytes`))
    }
    this.#parts.push({ payload: payload.slice(), position })
  }

  /** Removes and returns all buffered payloads. */
  take(): readonly Part[] {
    this.#bytes = 0
    return this.#parts.splice(0)
  }
}
