import { openSocket } from '../live/harness.ts'

/** Sockets whose messages to the server wait between `hold` and `release`. */
export function heldSockets() {
  let waiting: (() => void)[] | undefined
  return {
    openSocket(url: string) {
      const socket = openSocket(url)
      const send = socket.send.bind(socket)
      socket.send = (data) => void (waiting?.push(() => send(data)) ?? send(data))
      return socket
    },
    hold(): void {
      waiting ??= []
    },
    release(): void {
      for (const send of waiting?.splice(0) ?? []) send()
      waiting = undefined
    },
  }
}
