/** Implements `documentEncryption`: the state and members of one document. */
import type { FieldSpecs } from '@joinery/core'
import { unproxied } from '@joinery/http-client/internal'
import { isInert } from '../binding/inert.ts'
import type { LiveDoc } from '../document/types.ts'
import { replicaOfDocument } from './client-encryption.ts'
import type { EncryptedReplica } from './document/replica.ts'
import { statusOf } from './document/status.ts'
import type { DocumentEncryption, DocumentEncryptionStatus } from './members/types.ts'
import { watchStatus } from './stable.ts'

/** Any open document, whatever its schema. */
type Document = Pick<LiveDoc, 'id' | 'subscribe' | 'ready'>

const LOADING: DocumentEncryptionStatus = {
  state: 'loading',
  members: [],
  waiting: [],
  ungranted: [],
  takenOverBy: undefined,
  invitedBy: undefined,
  problems: [],
  error: undefined,
}

const known = new WeakMap<Document, DocumentEncryption>()

/**
 * Returns the state and members of an encrypted document. Repeated calls return the same object. Throws
 * `CLIENT_ARGUMENT` for a plain document. During server rendering, the state is `loading`.
 */
export function documentEncryption(doc: Document): DocumentEncryption {
  const own = unproxied(doc)
  const encryption = known.get(own) ?? facadeOf(own)
  known.set(own, encryption)
  return encryption
}

function facadeOf(doc: Document): DocumentEncryption {
  let watched: EncryptedReplica<FieldSpecs> | undefined
  const status = watchStatus(() => {
    if (isInert(doc)) return LOADING
    // The handle gets another replica when another user signs in.
    const replica = replicaOfDocument(doc)
    if (replica !== watched) replica.bridge.changed.add((): void => status.touch())
    watched = replica
    return statusOf(replica.bridge, replica.sharing.watch())
  })
  doc.subscribe(() => status.touch())
  const sharing = () => doc.ready.then(() => replicaOfDocument(doc).sharing.load())
  return {
    get status() {
      return status.value
    },
    subscribe: (listener) => status.listen(listener),
    share: async (who, options) => (await sharing()).share(who, options),
    remove: async (who) => (await sharing()).remove(who),
    takeOver: async () => (await sharing()).takeOver(),
    waiting: async () => (await sharing()).waiting(),
    accept: async (options) => (await sharing()).accept(options),
    resolveFork: async () => (await sharing()).resolveFork(),
    keepRejected: async () => (await sharing()).keepRejected(),
    discardRejected: async () => (await sharing()).discardRejected(),
  }
}
