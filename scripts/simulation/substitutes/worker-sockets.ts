/** Replaces the two functions that need the globals of workerd. */
import * as platform from '../../../packages/server/src/cloudflare/sockets/platform.ts'

export const { closeSocket, isOpen, sendTo } = platform

/** The line answers pings. */
export function answerPings(): void {}

export const upgrade = (state: platform.SocketState) => ({ socket: state.getWebSockets().at(-1) })
