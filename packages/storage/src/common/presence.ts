/**
 * Notices that the files of an open store were deleted, moved or replaced. The system lets a process go on writing to
 * them, but the next process that opens the path would not find those writes.
 */
import { statSync } from 'node:fs'
import { StoreError } from '@joinery/sync'

/** Returns the path of a file that is no longer in its place, if there is one. */
export type FindGone = () => string | undefined

export interface Presence {
  /** The refusal of all calls, once a check has found a file gone. */
  readonly gone: StoreError | undefined
  /** Looks at the files and returns `gone`. Call it after a flush, before its writes are acknowledged. */
  check(): StoreError | undefined
  close(): void
}

/** A store without writes checks its files at this interval. */
const CHECK_MS = 1_000

export function watchPresence(findGone: FindGone, lose: (reason: StoreError) => void): Presence {
  let gone: StoreError | undefined
  const check = (): StoreError | undefined => {
    const path = gone === undefined ? findGone() : undefined
    if (path === undefined) return gone
    gone = new StoreError('STORE_GONE', `${path} was deleted, moved or replaced while the store was open`)
    lose(gone)
    return gone
  }
  const timer = setInterval(check, CHECK_MS).unref()
  return {
    get gone() {
      return gone
    },
    check,
    close: () => clearInterval(timer),
  }
}

/**
 * Remembers which file a path names. It must be a regular file that this process keeps open for writing: only then is
 * its inode number neither reused nor changed, also on overlay and network file systems.
 */
export function watchFile(path: string): FindGone {
  const inode = () => statSync(path, { bigint: true }).ino
  const opened = inode()
  return () => (isGone(() => inode() !== opened) ? path : undefined)
}

/** Runs a test of the file system. A path that leads nowhere counts as gone. */
export function isGone(test: () => boolean): boolean {
  try {
    return test()
  } catch (error) {
    // Other errors, such as a missing permission, prove nothing about the file. The next check tries again.
    const { code } = error as NodeJS.ErrnoException
    return code === 'ENOENT' || code === 'ENOTDIR'
  }
}
