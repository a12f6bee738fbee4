/** Sends the stored edits of one closed document, through an ordinary replica. */
import { CoreError, type FieldSpecs, isSeedActor, type Schema } from '@joinery/core'
import { type Converter, schemaFor, standInSchema, usesMigrations } from '@joinery/core/internal'
import type { Listeners } from '../common/listeners.ts'
import type { ReplicaOptions } from '../document/context.ts'
import type { DocReplica } from '../local/storage-provider.ts'
import { converterOf, migratingOptions } from '../migrations/migrations.ts'
import type { Background } from './background.ts'
import type { StoredEdits } from './stored-edits.ts'

/** `needs-handle`: the edits wait until the application opens their document. */
export type Outcome = 'attempted' | 'refused' | 'needs-handle'

export interface Delivery extends Pick<ReplicaOptions<FieldSpecs>, 'id' | 'context'>, Pick<StoredEdits, 'type'> {
  /** Set if the application has opened the document since the client started. */
  readonly options?: Pick<ReplicaOptions<FieldSpecs>, 'schema' | 'type' | 'types' | 'seed' | 'incarnationSuffix'>
  readonly isWanted: () => boolean
  readonly saved: Listeners<[id: string, root: DocReplica<FieldSpecs>['doc']['root']]>
}

/** Returns undefined if the delivery was cancelled, or the application has taken over. */
export async function deliver(background: Background, delivery: Delivery): Promise<Outcome | undefined> {
  const { id, context, type, options, isWanted, saved } = delivery
  let failure: Outcome = 'refused'
  const schemaless: ReplicaOptions<FieldSpecs>['schemaless'] = {
    // Only the application's seed can move edits to another seed. Sending both seeds would double content.
    beforeMerge(there, changes) {
      const version = there.version()
      const seeds = new Set(changes.flatMap(({ actor }) => (isSeedActor(actor) && !version.get(actor) ? actor : [])))
      if (seeds.size <= (version.size > 0 ? 0 : 1)) return
      failure = 'needs-handle'
      throw new CoreError('CORE_FORMAT_UNSUPPORTED', 'the document has another seed')
    },
  }
  const shape = options ?? (type && { schema: standInSchema(), type, types: undefined, seed: undefined, schemaless })
  if (!shape) return 'needs-handle'
  let convert: Converter | undefined
  let schema: Schema | undefined
  const all = { ...shape, id, context }
  const outcome = await background
    .run({ ...all, convert: (obstacle) => convert?.(obstacle) }, isWanted, async (replica, until) => {
      convert = converterOf(all, replica)
      await until(() => replica.isLive || replica.refusal)
      try {
        await replica.saved()
        if (options && !replica.refusal && replica.refusedCount === 0) saved.emit(id, replica.doc.root)
      } catch {
        // A refusal is returned below. The caller reads from the storage what was stashed or is still pending.
      }
      if (usesMigrations && !options && replica.refusal?.code === 'outdated') schema = schemaFor(replica.doc)
      return replica.refusal ? failure : 'attempted'
    })
    .catch((error: unknown) => (failure === 'needs-handle' ? failure : Promise.reject(error)))
  if (!outcome || !schema) return outcome
  return deliver(background, {
    ...delivery,
    options: { schema, type: shape.type, types: undefined, seed: undefined, ...migratingOptions(schema) },
  })
}
