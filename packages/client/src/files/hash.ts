/** Names a file by its content. */
import { sha256 } from '@joinery/core/sha256'

interface Platform {
  readonly crypto?: { readonly subtle?: { digest(name: 'SHA-256', bytes: Uint8Array): Promise<ArrayBuffer> } }
}

/** Returns the SHA-256 hash in hex. Uses a JavaScript fallback in insecure contexts, which lack `crypto.subtle`. */
export async function hashOf(content: Blob | ArrayBuffer): Promise<string> {
  const bytes = new Uint8Array('arrayBuffer' in content ? await content.arrayBuffer() : content)
  const { subtle } = (globalThis as Platform).crypto ?? {}
  const digest = subtle === undefined ? sha256(bytes) : new Uint8Array(await subtle.digest('SHA-256', bytes))
  return digest.toHex()
}
