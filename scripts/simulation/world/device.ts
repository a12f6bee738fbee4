import { memoryFileStorage } from '../../../packages/client/src/files/storage.ts'
import { broadcastChannels } from '../runtime/broadcast-channel.ts'
import { Disk } from '../runtime/disk.ts'
import type { Line } from '../runtime/line.ts'
import { WebLocks } from '../runtime/web-locks.ts'
import { WebStorage } from '../runtime/web-storage.ts'

/** One person's computer: what its pages share, and what outlives them. */
export class Device {
  readonly name: string
  readonly line: Line
  readonly clock = { skewMs: 0 }
  readonly disk = new Disk()
  readonly localStorage = new WebStorage()
  readonly files = memoryFileStorage()
  readonly key = crypto.getRandomValues(new Uint8Array(32))
  readonly globals = {
    navigator: { locks: new WebLocks() },
    BroadcastChannel: broadcastChannels(),
    indexedDB: this.disk,
    localStorage: this.localStorage.global,
  }

  constructor(name: string, line: Line) {
    this.name = name
    this.line = line
  }

  repairStorage(): void {
    this.disk.condition = 'healthy'
    this.disk.writes.open()
    this.localStorage.isFull = false
  }
}
