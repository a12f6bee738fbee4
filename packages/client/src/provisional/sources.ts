/** Makes a client's documents take provisional changes. */

import { refuse } from '@joinery/http-client/common'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { ProvisionalReplica, type Settings } from './replica.ts'
import type { Source } from './types.ts'

const TIMER_MS_MAX = 2 ** 31 - 1

/** Called once for a client. Throws `CLIENT_ARGUMENT` if a document is open already. */
export function addSource(client: Client, source: Source, settings: Omit<Settings, 'source'> = {}): void {
  const { waitMsMax } = settings
  const { documents, attach } = partsOf(client)
  const [open] = documents.living
  if (open) refuse('CLIENT_ARGUMENT', `call this function before opening documents: "${open.id}" is open`)
  if (waitMsMax !== undefined && !(Number.isFinite(waitMsMax) && waitMsMax > 0 && waitMsMax <= TIMER_MS_MAX)) {
    refuse(
      'CLIENT_ARGUMENT',
      `waitMsMax must be a number from 1 to ${TIMER_MS_MAX}, got the ${typeof waitMsMax} ${waitMsMax}`,
    )
  }
  attach({
    takesProvisional: true,
    extend: (options, parts) =>
      new ProvisionalReplica(options, parts, { ...settings, source: options.isBackground ? undefined : source }),
  })
}
