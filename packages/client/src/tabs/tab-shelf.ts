import type { Shelf } from '../local/storage-provider.ts'

/** Returns per-tab string storage that survives a reload. */
export function tabShelf(name: string): Shelf {
  const key = (of: string): string => `${name}/${of}`
  return {
    read: (of) => sessionStorage.getItem(key(of)) ?? undefined,
    write(of, text) {
      if (text === undefined) sessionStorage.removeItem(key(of))
      else sessionStorage.setItem(key(of), text)
    },
  }
}

/** Removes what the clients of a storage have put on this tab's shelf. Workers have none. */
export function clearShelf(name: string): void {
  for (const key of Object.keys(globalThis.sessionStorage ?? {}))
    if (key.startsWith(`${name}/client/`)) sessionStorage.removeItem(key)
}
