import type { KeyRecord } from '../access/key-record.ts'

/** Whether an API key is neither revoked nor expired. */
export function isValidKey({ revokedAt, expiresAt }: KeyRecord, nowMs: number): boolean {
  return revokedAt === undefined && (expiresAt === undefined || Date.parse(expiresAt) > nowMs)
}
