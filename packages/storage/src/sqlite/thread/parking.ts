/**
 * Parks the threads of open stores when the process exits. Node.js would otherwise stop a thread inside a call of the
 * SQLite driver, which then aborts the process.
 */
import { writeSync } from 'node:fs'
import type { Worker } from 'node:worker_threads'

/** A thread that does not answer in this time is stopped as it is. */
const PARKING_MS_MAX = 30_000

const running = new Set<Worker>()

/** The message that `park` answers. */
export type ParkingRequest = Int32Array

/** Returns a function to call once the thread has closed its database or ended. */
export function parkAtExit(worker: Worker): () => void {
  if (running.size === 0) process.on('exit', parkAll)
  running.add(worker)
  return () => {
    running.delete(worker)
    if (running.size === 0) process.off('exit', parkAll)
  }
}

function parkAll(): void {
  for (const worker of running) {
    const parked: ParkingRequest = new Int32Array(new SharedArrayBuffer(4))
    worker.postMessage(parked)
    Atomics.wait(parked, 0, 0, PARKING_MS_MAX)
  }
}

/** Runs `finish`, and blocks the calling thread until it is stopped. */
export function park(parked: ParkingRequest, finish: () => void): void {
  try {
    finish()
  } catch (error) {
    // The thread's own streams would need the main thread, which is waiting.
    writeSync(2, `The SQLite store keeps its journal, which the next start recovers (${String(error)})\n`)
  }
  Atomics.store(parked, 0, 1)
  Atomics.notify(parked, 0)
  Atomics.wait(parked, 0, 1)
}
