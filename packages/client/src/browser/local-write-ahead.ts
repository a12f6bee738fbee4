/** A write-ahead log in `localStorage`, so that edits survive even if the page closes before they are stored. */
import { type ActorId, type ChangeHeader, openChange } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { nameOf } from '../local/pending-changes.ts'
import type { WriteAhead } from '../local/storage-provider.ts'
import { restoreDeviceIds } from './device-id.ts'

/** Larger changes skip `localStorage`: encoding one as text takes milliseconds, and only a few would fit. */
const CHANGE_BYTES_MAX = 1_000_000

const prefixOf = (name: string): string => `joinery-6-edits:${name}/`

export const keysIn = (texts: Storage, prefix: string): string[] =>
  Object.keys(texts).filter((key) => key.startsWith(prefix))

/**
 * @param name the name of the storage.
 * @param isGone resolves to true if no other open page uses the actor.
 */
export function localWriteAhead(name: string, isGone: (actor: ActorId) => Promise<boolean>): WriteAhead | undefined {
  const texts = localTexts()
  if (texts === undefined) return undefined
  const all = prefixOf(name)
  const of = (tenant: string, id: string): string => `${all}${JSON.stringify([tenant, id])}/`
  const keys = (prefix: string): string[] => keysIn(texts, prefix)
  /** The edits that are only in memory. While there are any, the browser asks before it leaves the page. */
  const skipped = new Set<string>()
  const ask = (event: Event): void => event.preventDefault()
  return {
    put(tenant, id, own) {
      const key = of(tenant, id) + nameOf(own)
      if (keep(texts, key, own.bytes)) return
      skipped.add(key)
      globalThis.addEventListener?.('beforeunload', ask)
    },
    isComplete: () => skipped.size === 0,
    drop(tenant, id, own) {
      const key = of(tenant, id) + nameOf(own)
      texts.removeItem(key)
      if (skipped.delete(key) && skipped.size === 0) globalThis.removeEventListener?.('beforeunload', ask)
    },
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
    forget: (tenant, id) => removeKeys(name, JSON.stringify([tenant, id])),
  }
}

/** Removes the keys of a storage, or only those of one document. */
export function removeKeys(name: string, document = '['): void {
  const texts = localTexts()
  if (texts) for (const key of keysIn(texts, prefixOf(name) + document)) texts.removeItem(key)
}

function keep(texts: Storage, key: string, change: Uint8Array): boolean {
  if (change.length > CHANGE_BYTES_MAX) return false
  try {
    // Keep the device id stored too: the server accepts a change only from the device that made it.
    restoreDeviceIds()
    texts.setItem(key, change.toBase64())
    return true
  } catch {
    // Skip the change if `localStorage` is full: it will be written to the main storage shortly.
    return false
  }
}

/** Returns `localStorage`, or undefined in workers and when the browser denies access. */
export function localTexts(): Storage | undefined {
  try {
    return globalThis.localStorage
  } catch {
    // Access to `localStorage` is denied, so edits are written only to the main storage.
    return undefined
  }
}

/** Decodes a stored change. Ignores invalid values, since any script of the origin can write to `localStorage`. */
export function changeOf(text: string | null): (ChangeHeader & { readonly bytes: Uint8Array })[] {
  try {
    const bytes = fromBase64(text ?? '')
    return [{ ...openChange(bytes).header, bytes }]
  } catch {
    // The value is not a valid change, so it is safe to skip.
    return []
  }
}
