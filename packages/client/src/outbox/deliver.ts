/** Sends the stored edits of one closed document, through an ordinary replica. */
import { CoreError, defineSchema, type FieldSpecs, openChange } from '@joinery/core'
import { FORMAT_2_SUFFIX } from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import type { ReplicaOptions } from '../client/context.ts'
import type { DocReplica } from '../client/storage-provider.ts'
import { splitSeed } from '../local/pending-changes.ts'
import type { Background } from './background.ts'

/** The options with which the application has opened a document. */
export type Shape = Pick<ReplicaOptions<FieldSpecs>, 'schema' | 'type' | 'types' | 'seed' | 'incarnationSuffix'>

/** `needs-handle`: the edits wait until the application opens their document. */
export type Outcome = 'sent' | 'refused' | 'needs-handle'

interface Delivery extends Pick<ReplicaOptions<FieldSpecs>, 'id' | 'context'> {
  /** Or just the document's type, if it has not been opened since the client started. */
  readonly shape: Shape | string
  readonly onSaved: (root: DocReplica<FieldSpecs>['doc']['root']) => void
}

/** Returns undefined if the application has taken over. */
export function deliver(background: Background, delivery: Delivery, signal: AbortSignal): Promise<Outcome | undefined> {
  const { id, context, shape, onSaved } = delivery
  let failure: Outcome = 'refused'
  const schemaless: ReplicaOptions<FieldSpecs>['schemaless'] = {
    // Only the application's seed can move edits to another seed or format. Sending both seeds would double content.
    beforeMerge(there, pending) {
      const [[seed]] = splitSeed(pending)
      if (!seed) return
      const isUpgrade =
        !there.incarnation.endsWith(FORMAT_2_SUFFIX) &&
        openChange(seed.bytes).header.incarnation.endsWith(FORMAT_2_SUFFIX)
      if (there.known(seed.actor) >= seed.last && !isUpgrade) return
      failure = 'needs-handle'
      throw new CoreError('CORE_FORMAT_UNSUPPORTED', 'the server has the document with another seed')
    },
  }
  const options =
    typeof shape === 'string'
      ? { schema: defineSchema({}), type: shape, types: undefined, seed: undefined, schemaless }
      : shape
  return background.run({ ...options, id, context }, signal, async (replica, until) => {
    await until(() => replica.isLive || replica.refusal)
    try {
      await replica.saved()
      if (options === shape && !replica.refusal && replica.refusedCount === 0) onSaved(replica.doc.root)
    } catch (error) {
      // Edits that were parked are counted from the storage.
      if (!(error instanceof ClientError && error.code === 'CLIENT_REFUSED')) throw error
    }
    return replica.refusal ? failure : 'sent'
  })
}
