/**
 * A second fence, beside the directory of a store. The first is inside, so it goes back with an older copy of the
 * directory. This one only ever shows that writes are missing: a store works without it, as in a read-only parent.
 */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { createFence, type Fence, isFenceOrAbsent } from '../common/fence.ts'
import type { Established } from '../common/identity.ts'

export const outerFencePath = (directory: string): string => `${directory}.joinery-fence`

/** Whether a store has left its directory empty, as a volume does that is not mounted. To begin anew, people remove it. */
export function wasEmptied(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory() || readdirSync(path).length > 0) return false
  const fence = outerFencePath(realpathSync(path))
  return existsSync(fence) && isFenceOrAbsent(fence)
}

/** Writes the outer fence anew, and advances it with the inner one. */
export function withOuterFence(established: Established, directory: string): Established {
  const { fence: inner } = established
  const outer = dirname(directory) === directory ? undefined : tryCreate(outerFencePath(directory), established)
  if (outer === undefined) return established
  const fence: Fence = {
    advance(transactions) {
      inner.advance(transactions)
      outer.advance(transactions)
    },
    close() {
      inner.close()
      outer.close()
    },
  }
  return { ...established, fence }
}

function tryCreate(path: string, { mark }: Established): Fence | undefined {
  try {
    return isFenceOrAbsent(path) ? createFence(path, mark) : undefined
  } catch {
    // Only the directory belongs to the store, and its parent may be read-only. The guide says what is then unnoticed.
    return undefined
  }
}
