/**
 * Wraps stdout and stderr, where writes can fail because the disk is full or a pipe is closed or stalled. A server
 * keeps running and counts the dropped lines. Other commands exit, because they are useless without their output.
 */

import { once } from 'node:events'
import { fstatSync, writeFileSync } from 'node:fs'
import type { Writable } from 'node:stream'
import { printableText } from './printable.ts'

export interface Output {
  write(data: string | Uint8Array): void
  /** Resolves when the reader has caught up. Await it to avoid buffering long output in memory. */
  drained(): Promise<void>
  readonly isTTY: boolean
  /** The number of writes that failed so far. Absent if writes cannot fail. */
  readonly lost?: () => number
  /** Makes later write failures non-fatal, so that they are only counted. Absent if they are never fatal. */
  readonly survive?: () => void
}

/**
 * Prints a line: strings as text, objects as JSON. Escapes all control characters except newlines and tabs. To escape
 * those as well, pass untrusted text through `row` or `printable` first.
 */
export function printLine(output: Output, line: string | object): void {
  output.write(`${printableText(typeof line === 'string' ? line : JSON.stringify(line))}\n`)
}

type Stream = Writable & { readonly fd: number; readonly isTTY?: boolean }

/** Maximum output buffered for a stalled reader. Further lines are dropped to bound memory use. */
const UNREAD_BYTES_MAX = 1024 * 1024

/** @param fail called to terminate the command when a write fails; without it, failed writes are only counted. */
export function outputOver(stream: Stream, fail?: (error: NodeJS.ErrnoException) => void): Output {
  let end = fail
  let lost = 0
  const onFailure = (error?: Error | null): void => {
    if (!error) return
    lost += 1
    end?.(error)
  }
  const write = isFile(stream)
    ? fileWriter(stream.fd, onFailure)
    : streamWriter(stream, onFailure, () => end === undefined)
  stream.on('error', () => {
    // Write callbacks handle errors. This listener only keeps the 'error' event from crashing the process.
  })
  return {
    write,
    drained: async () => {
      if (stream.writableNeedDrain) await once(stream, 'drain')
    },
    isTTY: stream.isTTY === true,
    lost: () => lost,
    survive() {
      end = undefined
    },
  }
}

/** Returns whether the stream is a file or a non-terminal device. These are written synchronously. */
function isFile({ fd, isTTY }: Stream): boolean {
  const kind = fstatSync(fd)
  return kind.isFile() || (kind.isCharacterDevice() && !isTTY)
}

function fileWriter(fd: number, onFailure: (error: Error) => void): Output['write'] {
  /** True if a failed write (e.g. disk full) may have left a partial line, which the next write must terminate. */
  let isTorn = false
  return (data) => {
    try {
      if (isTorn) writeFileSync(fd, '\n')
      isTorn = false
      writeFileSync(fd, data)
    } catch (error) {
      isTorn = true
      onFailure(error as Error)
    }
  }
}

function streamWriter(
  stream: Stream,
  onFailure: (error?: Error | null) => void,
  mayDrop: () => boolean,
): Output['write'] {
  return (data) => {
    const isUnread = stream.destroyed || stream.writableLength > UNREAD_BYTES_MAX
    if (isUnread && mayDrop()) onFailure(new Error('the output pipe is closed or full'))
    else stream.write(data, onFailure)
  }
}
