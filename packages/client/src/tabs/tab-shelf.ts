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
