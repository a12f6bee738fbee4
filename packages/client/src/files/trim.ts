/** Bounds what a device keeps of files that the server has. */
import type { FileLedger } from './ledger.ts'
import { bytesOf, spareFiles } from './room.ts'
import type { KeptFile } from './storage.ts'

/** Removes those that were not used for the longest time, until the others fit. Unsent files count and stay. */
export async function trimFiles(ledger: FileLedger, keptBytesMax: number): Promise<void> {
  const files = await ledger.list()
  let bytes = bytesOf(files)
  // A file that exceeds the limit by itself would displace all others before its own turn came.
  const rankOf = ({ file }: KeptFile): number => (file.size > keptBytesMax ? 0 : 1)
  for (const each of spareFiles(files).sort((a, b) => rankOf(a) - rankOf(b))) {
    if (bytes <= keptBytesMax) return
    await ledger.remove(each, ({ upload }) => upload === undefined)
    bytes -= each.file.size
  }
}
