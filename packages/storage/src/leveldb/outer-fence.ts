/**
 * A second fence file outside the store's directory, because restoring the directory also restores the inner fence. It
 * serves only to detect missing writes. The store works without it, for example if the parent is read-only.
 */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { createFence, type Fence, isFenceOrAbsent } from '../common/fence.ts'
import type { Established } from '../common/identity.ts'

export const outerFencePath = (directory: string): string => `${directory}.joinery-fence`

/** Whether a former store directory is now empty, like an unmounted volume. A deleted directory does not count. */
export function wasEmptied(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory() || readdirSync(path).length > 0) return false
  const fence = outerFencePath(realpathSync(path))
  return existsSync(fence) && isFenceOrAbsent(fence)
}

/** Recreates the fence file outside the store's directory, and keeps it in step with the one inside. */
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
    // Carry on without the optional outer fence, as the parent directory may be read-only. The guide lists the kinds of
    // data loss that then go undetected.
    return undefined
  }
}
