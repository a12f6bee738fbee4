/**
 * Restricts a queue directory to one process. Node has no OS file lock that is released when its process dies.
 *
 * Locks are numbered files (`lock.1`, `lock.2`, ...), and the highest names the owner. Once that owner is gone, a
 * process acquires the lock by creating the next number with `link`, which is atomic and exclusive. The highest file is
 * never deleted: otherwise a process with a stale listing could reuse a number and become a second owner.
 */
import { linkSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { refuse } from '../../errors.ts'

/** Maximum number of attempts to acquire the lock. Each failure means that another process won the race. */
const ATTEMPTS_MAX = 100

interface Holder {
  readonly pid: number
  readonly host: string
  /** The process start time, if available. Used to detect PID reuse. */
  readonly began: string
  released: boolean
}

export interface FileLock {
  release(): void
}

/** Directories locked by this process, so that it does not mistake its own lock for another process's. */
const held = new Set<string>()

/** Acquires the lock on a directory. Throws `CLIENT_QUEUE_LOCKED` if a running process holds it. */
export function lockDirectory(directory: string): FileLock {
  if (held.has(directory)) refuse('CLIENT_QUEUE_LOCKED', `${directory} is already open in this process`)
  const me: Holder = { pid: process.pid, host: hostname(), began: beginOf(process.pid), released: false }
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const last = highest(directory)
    requireGone(directory, last)
    if (!create(directory, last + 1, me)) continue
    if (highest(directory) === last + 1) return taken(directory, last + 1, me)
    rmSync(pathOf(directory, last + 1), { force: true })
  }
  return refuse('CLIENT_QUEUE_LOCKED', `cannot lock ${directory}: too much contention`)
}

/** Returns whether the directory has ever been locked. */
export function wasLocked(directory: string): boolean {
  return highest(directory) > 0
}

function taken(directory: string, number: number, me: Holder): FileLock {
  held.add(directory)
  for (const older of numbers(directory)) if (older < number) rmSync(pathOf(directory, older), { force: true })
  return {
    release() {
      if (me.released) return
      me.released = true
      writeFileSync(pathOf(directory, number), JSON.stringify(me))
      held.delete(directory)
    },
  }
}

function pathOf(directory: string, number: number): string {
  return join(directory, `lock.${number}`)
}

function numbers(directory: string): number[] {
  return readdirSync(directory)
    .filter((name) => /^lock\.\d+$/.test(name))
    .map((name) => Number(name.slice(5)))
}

function highest(directory: string): number {
  return Math.max(0, ...numbers(directory))
}

/** Atomically creates and fills a lock file. Returns false if a lock file with this number already exists. */
function create(directory: string, number: number, me: Holder): boolean {
  const draft = join(directory, `lock-draft.${me.pid}`)
  writeFileSync(draft, JSON.stringify(me), { mode: 0o600 })
  try {
    linkSync(draft, pathOf(directory, number))
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  } finally {
    rmSync(draft, { force: true })
  }
}

function requireGone(directory: string, number: number): void {
  const holder = number === 0 ? undefined : readHolder(pathOf(directory, number))
  if (holder === undefined || holder.released) return
  if (holder.host !== hostname()) {
    refuse(
      'CLIENT_QUEUE_LOCKED',
      `${directory} is open on host "${holder.host}"; if that process is gone, delete ${pathOf(directory, number)}`,
    )
  }
  if (isAlive(holder)) refuse('CLIENT_QUEUE_LOCKED', `${directory} is locked by process ${holder.pid}`)
}

/** Reads a lock file. Returns undefined if it has been removed, or was left incomplete by a system crash. */
function readHolder(path: string): Holder | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Holder
  } catch (error) {
    // Rethrow other errors: they do not prove that the holder is dead.
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

function isAlive({ pid, began }: Holder): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false
  }
  const now = beginOf(pid)
  // Assume PID reuse only if both start times are known and differ.
  return began === '' || now === '' || began === now
}

/** Returns a process's start time in ticks since boot (field 22 of `/proc/PID/stat`), or '' if unavailable. */
function beginOf(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? ''
  } catch {
    // The system has no `/proc`, or hides the processes of other users.
    return ''
  }
}
