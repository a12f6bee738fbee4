/** 64 bits of a name: advisory locks are numbers, shared by all that use the database. */
export const lockNumber = "hashtextextended('joinery/' || $1, 0)"

export const seatLock = (schema: string, slot: number): string => `${schema}/seat/${slot}`

/** Held beside the lock of a slot by an owner that reads compressed snapshots. */
export const compressionLock = (schema: string, slot: number): string => `${seatLock(schema, slot)}/compression`
