import { encodeUtf8 } from '@joinery/core'
import { type Frame, features, type Hello, protocolVersion } from '../wire/frames.ts'
import { textBytesMax } from '../wire/limits.ts'
import type { SyncSessionOptions } from './session-options.ts'

/** Returns the frames that open a session. */
export function helloFrames({ tenant, node, credential = '', agent }: SyncSessionOptions): Frame[] {
  const key = typeof credential === 'string' ? credential : credential()
  const versions = [protocolVersion, protocolVersion] as const
  const hello: Hello = { kind: 'hello', versions, features: features.none, tenant, node, credential: key, agent }
  if (encodeUtf8(key).length <= textBytesMax) return [hello]
  return [
    { ...hello, features: features.auth, credential: '' },
    { kind: 'auth', credential: key },
  ]
}
