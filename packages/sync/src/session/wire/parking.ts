/** Parked connections, specified in `docs/protocol/parking.md`. Both frames consist only of their kind. */

/** The server has ended the session, but keeps the connection. */
export const parkKind = 0x51
/** Asks a parked client to send `hello` again. */
export const wakeKind = 0x52
