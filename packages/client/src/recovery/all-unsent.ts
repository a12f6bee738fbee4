/** Makes `discard` drop the pending changes of a replica, although the server has not refused them. */
export const ALL_UNSENT = '*'
