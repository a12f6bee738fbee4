import type { FieldSpecs } from '@joinery/core'
import { mayWrite } from '../../local/may-write.ts'
import type { Bridge } from './bridge.ts'

/** Gives a live carrier some time to send what a restored server has lost of it. */
export function whenRestored<S extends FieldSpecs>(bridge: Bridge<S>): Promise<void> {
  return bridge.expect(() => {
    const { access, refusal } = bridge.carrier
    return refusal !== undefined || !access?.lacking || !mayWrite(access)
  })
}
