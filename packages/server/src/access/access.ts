/** Authentication: by API keys, or by a callback from the application that embeds the server. */
import type { IncomingMessage } from 'node:http'
import type { Caller } from '../types.ts'

/** The identity and the key that a client presents. */
export interface Claim {
  /** The tenant whose documents the client accesses. Tenants share no documents. */
  readonly tenant: string | undefined
  /** The name of the client's device. */
  readonly node: string | undefined
  /** The `auth` option of the client SDK, or the `X-API-Key` header. */
  readonly key: string | undefined
  /** The token from the `Authorization: Bearer` header of an HTTP request. */
  readonly bearer?: string | undefined
}

/** The connection on which a client's credentials arrived. */
export interface Sender {
  /** The IP address of the other end, if known. */
  readonly remoteAddress: string | undefined
  /** Returns the HTTP request (for a WebSocket, the upgrade request) that carried the credentials, minus its body. */
  request(): Request
}

/** A verified identity. If `node` is absent, the client may choose its own node id. */
export type Admitted = Omit<Caller, 'node'> & Partial<Pick<Caller, 'node'>>

/** Authenticates the clients of a server. */
export interface Access {
  /** Whether the server accepts unauthenticated clients. */
  isOpen(): boolean
  /**
   * Whether cookies can authenticate a client. If so, origins must be checked to block cross-site requests, and open
   * connections must be authenticated again from time to time.
   */
  readonly cookies: boolean
  /** Authenticates a client. Throws `HEADER_MISSING`, `UNAUTHENTICATED`, `FORBIDDEN` or `POLICY_UNAVAILABLE`. */
  admit(claim: Claim, sender: Sender): Admitted | Promise<Admitted>
  /** Whether a previously accepted key is still valid. Pass undefined for a client that connected without a key. */
  admits(key: string | undefined): boolean
  /** Calls `onChange` when the result of `admits` may have changed. Returns a function that unsubscribes. */
  watch(onChange: () => void): () => void
}

/** Creates the `Sender` for a WebSocket upgrade request. */
export function senderOf({ rawHeaders, url = '/', headers, socket }: IncomingMessage): Sender {
  // Cookie-authenticated sessions retain the result, so capture only the needed fields, not the whole message.
  const { host } = headers
  const isEncrypted = 'encrypted' in socket
  return {
    remoteAddress: socket.remoteAddress,
    request() {
      const sent = new Headers()
      for (let i = 0; i < rawHeaders.length; i += 2) sent.append(rawHeaders[i] as string, rawHeaders[i + 1] as string)
      const address = `${isEncrypted ? 'https' : 'http'}://${host}${url}`
      // `Host` may be missing or malformed.
      return new Request(URL.canParse(address) ? address : 'http://localhost', { headers: sent })
    },
  }
}
