/** Bounds what a device keeps of files that the server has. */
import type { FileLedger } from './ledger.ts'

/** Removes those that were not used for the longest time, until the others fit. Unsent files count and stay. */
export async function trimFiles(ledger: FileLedger, keptBytesMax: number): Promise<void> {
  const files = await ledger.list()
  let bytes = files.reduce((sum, { file }) => sum + file.size, 0)
  const spare = files.filter(({ upload }) => upload === undefined).sort((a, b) => a.usedMs - b.usedMs)
  for (const each of spare) {
    if (bytes <= keptBytesMax) return
    await ledger.remove(each, ({ upload }) => upload === undefined)
    bytes -= each.file.size
  }
}
