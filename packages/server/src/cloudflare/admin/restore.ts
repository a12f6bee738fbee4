/** The writes of a restore. They are accepted only from its latest run, and only while the store is unfinished. */
import { DataError } from '@joinery/storage/archive'
import { beginFilling, requireEmpty } from '@joinery/storage/internal'
import { ownValuePrefix, type Store, StoreError, unfinishedValue } from '@joinery/sync'
import { endServicePeriod } from '../../features/files/service-period.ts'
import type { Calls } from './calls.ts'
import type { AdminHost } from './host.ts'

const RUN = `${ownValuePrefix}restore-run`

/** Makes `run` the only run that may write. If the object has data, throws without disconnecting its clients. */
export async function claim(run: string, host: AdminHost): Promise<void> {
  try {
    if (!host.deletion.isClosed) await requireEmpty((await host.running()).store)
  } catch (error) {
    if (!(error instanceof StoreError && error.code === 'STORE_UNFINISHED')) throw error
  }
  await host.stopped((store) => store.setValue(RUN, run))
}

export function restoreCalls(store: Store, { files, deletion }: AdminHost, run: string): Calls {
  const requireLatest = async (): Promise<void> => {
    if ((await store.value(RUN)) !== run) throw new RangeError('another restore into this tenant has started')
  }
  const guarded =
    (write: Calls[string]): Calls[string] =>
    async (...args) => {
      await requireLatest()
      if ((await store.value(unfinishedValue)) === undefined)
        throw new DataError('DATA_TARGET_NOT_EMPTY', 'the tenant is not being restored')
      // From here on, the unfinished mark keeps clients out.
      deletion.reopen()
      return write(...args)
    }
  return {
    async begin(source: string) {
      await requireLatest()
      // Check again, because a client may have written since the command found the store empty.
      await beginFilling(store, source)
      await endServicePeriod(store)
    },
    commit: guarded(store.commit.bind(store)),
    importDocument: guarded(store.importDocument.bind(store)),
    importReceipts: guarded(store.importReceipts.bind(store)),
    setValue: guarded(store.setValue.bind(store)),
    ...(files && { writePiece: guarded(files.write.bind(files)), removePieces: guarded(files.remove.bind(files)) }),
  }
}
