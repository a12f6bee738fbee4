import { encodeUtf8 } from '@joinery/core'
import { type Frame, features, type Hello } from '../wire/frames.ts'
import { credentialBytesMax, textBytesMax } from '../wire/limits.ts'
import { protocolVersions } from '../wire/versions.ts'
import type { SyncSessionOptions } from './session-options.ts'

/** Returns the frames that open a session, offering protocol versions up to `newest`. */
export function helloFrames({ tenant, node, credential = '', agent }: SyncSessionOptions, newest: number): Frame[] {
  const key = typeof credential === 'string' ? credential : credential()
  const keyBytes = encodeUtf8(key).length
  // A long credential raises the minimum version, so old servers report a version mismatch, not a malformed frame.
  const oldest = keyBytes > credentialBytesMax ? protocolVersions.longCredentials : protocolVersions.oldest
  const versions = [oldest, newest] as const
  const hello: Hello = { kind: 'hello', versions, features: features.none, tenant, node, credential: key, agent }
  if (keyBytes <= textBytesMax) return [hello]
  return [
    { ...hello, features: features.auth, credential: '' },
    { kind: 'auth', credential: key },
  ]
}
