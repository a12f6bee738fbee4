/** SQL that hashes a name to a 64-bit advisory lock id, with a prefix because ids are database-wide. */
export const lockNumber = "hashtextextended('joinery/' || $1, 0)"

export const seatLock = (schema: string, slot: number): string => `${schema}/seat/${slot}`
