/** Tracks each tenant's file storage usage, measured by listing the files and adjusted between measurements. */
import type { FileStore } from '@joinery/sync'
import { FileError } from './errors.ts'
import { folderOfTenant } from './pieces.ts'
import { storedFiles } from './stored-files.ts'

interface Measurement {
  readonly bytes: Promise<number>
  /** The net number of bytes that this server has added since the measurement began. */
  change: number
  /** Undefined while the measurement is in progress. */
  expiresMs: number | undefined
}

/** Space reserved for the remaining bytes of an upload. */
export interface Reservation {
  written(bytes: number): void
  release(): void
}

/** How long a measurement is cached; slow ones are cached longer. It must expire, as other servers change files too. */
const VALID = { minMs: 2_000, maxMs: 600_000, timesDuration: 50 }

const tenantFolderOf = (folder: string): string => folder.slice(0, folder.indexOf('/') + 1)

export class FileUsage {
  readonly #store: FileStore
  readonly #nowMs: () => number
  /** Keyed by tenant folder. */
  readonly #measurements = new Map<string, Measurement>()
  /** The active reservations, at most one per transfer. */
  readonly #uploads = new Set<{ readonly folder: string; bytes: number }>()

  constructor(store: FileStore, nowMs: () => number) {
    this.#store = store
    this.#nowMs = nowMs
  }

  /** Reserves space for the file in `folder`. Throws `FILES_FULL`. */
  async reserve(folder: string, bytes: number, filesTenantBytesMax: number): Promise<Reservation> {
    const tenant = tenantFolderOf(folder)
    const measurement = this.#measurement(tenant)
    const used = (await measurement.bytes) + measurement.change + this.#reserved(tenant, folder)
    if (used + bytes > filesTenantBytesMax) {
      const message = `the tenant uses ${used} of ${filesTenantBytesMax} bytes of file storage and needs ${bytes} more bytes`
      throw new FileError('FILES_FULL', message, { extra: { filesTenantBytesMax } })
    }
    const upload = { folder, bytes }
    this.#uploads.add(upload)
    return {
      written: (length) => {
        upload.bytes -= length
        this.added(folder, length)
      },
      release: () => this.#uploads.delete(upload),
    }
  }

  isUploading(folder: string): boolean {
    return [...this.#uploads].some((upload) => upload.folder === folder)
  }

  added(folder: string, bytes: number): void {
    const measurement = this.#measurements.get(tenantFolderOf(folder))
    if (measurement !== undefined) measurement.change += bytes
  }

  removed(folder: string, bytes: number): void {
    const measurement = this.#measurements.get(tenantFolderOf(folder))
    // Do not subtract from a measurement in progress, which may never have counted these bytes.
    if (measurement?.expiresMs !== undefined) measurement.change -= bytes
  }

  /** Discards a tenant's cached measurement, because another server may have removed files. */
  forget(tenant: string): void {
    this.#measurements.delete(folderOfTenant(tenant))
  }

  /** Returns the bytes reserved by the tenant's uploads of other files. Uploads of the same file count once. */
  #reserved(tenant: string, except: string): number {
    const files = new Map<string, number>()
    for (const { folder, bytes } of this.#uploads) {
      if (folder.startsWith(tenant) && folder !== except) files.set(folder, Math.max(bytes, files.get(folder) ?? 0))
    }
    return [...files.values()].reduce((sum, bytes) => sum + bytes, 0)
  }

  #measurement(tenant: string): Measurement {
    const nowMs = this.#nowMs()
    for (const [name, { expiresMs = nowMs }] of this.#measurements)
      if (expiresMs < nowMs) this.#measurements.delete(name)
    const known = this.#measurements.get(tenant)
    if (known !== undefined) return known
    const bytes = this.#measure(tenant).then(
      (sum) => {
        const validMs = (this.#nowMs() - nowMs) * VALID.timesDuration
        measurement.expiresMs = this.#nowMs() + Math.min(VALID.maxMs, Math.max(VALID.minMs, validMs))
        return sum
      },
      (error: unknown) => {
        this.#measurements.delete(tenant)
        throw error
      },
    )
    const measurement: Measurement = { bytes, change: 0, expiresMs: undefined }
    this.#measurements.set(tenant, measurement)
    return measurement
  }

  async #measure(tenant: string): Promise<number> {
    let sum = 0
    for await (const { pieces } of storedFiles(this.#store, tenant)) for (const { bytes } of pieces) sum += bytes
    return sum
  }
}
