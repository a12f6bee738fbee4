/** Holds edits in `localStorage` on their way into the storage: they survive even if the page ends in the same moment. */
import { type ActorId, openChange } from '@joinery/core'
import { fromBase64, toBase64 } from '@joinery/core/base64'
import { nameOf } from '../local/pending-changes.ts'
import type { WriteAhead } from '../storage-provider.ts'
import { restoreDeviceIds } from './device-id.ts'

/** Larger changes go to the storage only: writing one as text takes milliseconds, and there is room for a few. */
const CHANGE_BYTES_MAX = 1_000_000

/** The key of `UnwrittenUpdates`. It has its own prefix, because earlier releases take all keys of theirs for edits. */
export const updatesKey = (name: string, tenant: string, id: string): string =>
  `joinery-updates:${name}/${JSON.stringify([tenant, id])}`

export interface LocalWriteAhead extends WriteAhead {
  /** Returns whether the change fits. */
  put(...args: Parameters<WriteAhead['put']>): boolean
  has(...args: Parameters<WriteAhead['drop']>): boolean
}

/**
 * @param name of the storage.
 * @param isGone whether no open page writes under the actor.
 */
export function localWriteAhead(
  name: string,
  isGone: (actor: ActorId) => Promise<boolean>,
): LocalWriteAhead | undefined {
  const texts = localTexts()
  if (texts === undefined) return undefined
  const all = `joinery-edits:${name}/`
  const of = (tenant: string, id: string): string => `${all}${JSON.stringify([tenant, id])}/`
  const keys = (prefix: string): string[] => Object.keys(texts).filter((key) => key.startsWith(prefix))
  return {
    put(tenant, id, own) {
      if (own.bytes.length > CHANGE_BYTES_MAX) return false
      try {
        // The server accepts a change only from the node that made it.
        restoreDeviceIds()
        texts.setItem(of(tenant, id) + nameOf(own), toBase64(own.bytes))
        return true
      } catch {
        // There is no room. The storage takes it a moment later.
        return false
      }
    },
    has: (tenant, id, own) => of(tenant, id) + nameOf(own) in texts,
    drop: (tenant, id, own) => texts.removeItem(of(tenant, id) + nameOf(own)),
    async leftBehind(tenant, id) {
      const found = keys(of(tenant, id)).flatMap((key) => changeOf(texts.getItem(key)))
      const gone = new Map<ActorId, boolean>()
      for (const { actor } of found) if (!gone.has(actor)) gone.set(actor, await isGone(actor))
      return found
        .filter(({ actor }) => gone.get(actor))
        .sort((a, b) => a.timeMicros - b.timeMicros || a.first - b.first)
        .map(({ bytes }) => bytes)
    },
    documents(tenant) {
      const prefix = `${all}${JSON.stringify([tenant]).slice(0, -1)},`
      const ids = keys(prefix).map((key) => JSON.parse(key.slice(all.length, key.lastIndexOf(']/') + 1))[1] as string)
      return [...new Set(ids)]
    },
    forget(tenant, id) {
      for (const key of [...keys(of(tenant, id)), updatesKey(name, tenant, id)]) texts.removeItem(key)
    },
  }
}

/** Undefined where the browser denies it, and in workers. */
function localTexts(): Storage | undefined {
  try {
    return globalThis.localStorage
  } catch {
    // The browser denies access. Edits go to the storage only.
    return undefined
  }
}

/** Ignores what is not a change: any script of the origin may write here. */
function changeOf(text: string | null) {
  try {
    const bytes = fromBase64(text ?? '')
    return [{ ...openChange(bytes).header, bytes }]
  } catch {
    // Not a change, so nothing of ours is lost.
    return []
  }
}
