import type { IncomingMessage } from 'node:http'

/**
 * Waits for code that a request needs, and reads nothing from its socket meanwhile. Node would otherwise drop the
 * request if its sender half-closes the connection, as `nc` does.
 */
export async function holdRequest<T>(request: IncomingMessage | undefined, load: () => Promise<T>): Promise<T> {
  if (request?.httpVersionMajor !== 1) return load()
  const { socket } = request
  // The parser resumes the socket at the end of a request, which may be in the chunk that it is reading.
  await new Promise((resolve) => process.nextTick(resolve))
  socket.pause()
  try {
    return await load()
  } finally {
    socket.resume()
  }
}
