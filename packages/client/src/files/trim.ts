/** Bounds what a device keeps of files that the server has. */
import type { FileLedger } from './ledger.ts'
import { spareFiles } from './room.ts'

/** Removes those that were not used for the longest time, until the others fit. Unsent files count and stay. */
export async function trimFiles(ledger: FileLedger, keptBytesMax: number): Promise<void> {
  const files = await ledger.list()
  let bytes = files.reduce((sum, { file }) => sum + file.size, 0)
  for (const each of spareFiles(files)) {
    if (bytes <= keptBytesMax) return
    await ledger.remove(each, ({ upload }) => upload === undefined)
    bytes -= each.file.size
  }
}
