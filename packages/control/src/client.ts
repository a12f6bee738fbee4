import { type IncomingMessage, request } from 'node:http'
import { CONTROL_PROTOCOL, ControlVersionError } from './version.ts'

export interface ControlCall {
  readonly method?: 'GET' | 'POST' | 'DELETE'
  /** The request path, including the query string. */
  readonly path: string
  /** Sent as JSON. */
  readonly body?: unknown
  /** The request fails if the process sends nothing for this long. */
  readonly silenceMsMax: number
}

/** Sends a request on a socket. Resolves when the response headers arrive. Throws `ControlVersionError`. */
export function askControl(
  socketPath: string,
  { method = 'GET', path, body, silenceMsMax }: ControlCall,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    // Otherwise Node ends a large body with an empty write, which fails if the server has answered by then.
    const headers = { expect: CONTROL_PROTOCOL, ...(body !== undefined && { 'transfer-encoding': 'chunked' }) }
    const asked = request({ socketPath, method, path, headers, timeout: silenceMsMax }, (response) => {
      if (response.statusCode !== 417) return resolve(response)
      reject(new ControlVersionError())
      response.destroy()
    })
    asked.on('timeout', () => asked.destroy(new Error('the request on the control socket timed out')))
    asked.on('error', reject)
    asked.end(body === undefined ? undefined : JSON.stringify(body))
  })
}

/** Reads a message body as text. Throws if it exceeds `bytesMax`. */
export async function readText(message: IncomingMessage, bytesMax: number): Promise<string> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of message as AsyncIterable<Uint8Array>) {
    bytes += chunk.length
    if (bytes > bytesMax) throw new Error(`the control message exceeds the limit of ${bytesMax} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}
