/** Limits the size of the local file cache. Pinned files are exempt. */
import type { FileLedger } from './ledger.ts'
import { bytesOf, spareFiles } from './room.ts'
import type { KeptFile } from './storage.ts'

/** Evicts the least recently used files until the rest fit. Unsent files count toward the limit but are kept. */
export async function trimFiles(ledger: FileLedger, keptBytesMax: number): Promise<void> {
  const files = (await ledger.list()).filter(({ isPinned }) => !isPinned)
  let bytes = bytesOf(files)
  // Evict oversized files first, or they would push out all the others.
  const rankOf = ({ file }: KeptFile): number => (file.size > keptBytesMax ? 0 : 1)
  for (const each of spareFiles(files).sort((a, b) => rankOf(a) - rankOf(b))) {
    if (bytes <= keptBytesMax) return
    await ledger.remove(each, ({ upload, isPinned }) => !upload && !isPinned)
    bytes -= each.file.size
  }
}
