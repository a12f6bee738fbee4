import type { DocReplica } from '../../client/storage-provider.ts'
import type { CarrierFields } from '../content/carrier.ts'

/** Whether the server has sent or refused a carrier, and has been offered whatever a restore has lost of it. */
export function isCompared({ refusal, isLive, state }: DocReplica<CarrierFields>): boolean {
  return refusal !== undefined || (isLive && !state?.remote?.isRestoring)
}
