/** Components that show the same content share one object URL, and thus one copy of the content. */

export interface HeldUrl {
  readonly url: string
  /** Revokes the URL if this was the last holder. */
  release(): void
}

const shared = new Map<string, { readonly url: string; holders: number }>()

export function holdUrl(hash: string, content: Blob): HeldUrl {
  const name = hash + content.type
  const entry = shared.get(name) ?? { url: URL.createObjectURL(content), holders: 0 }
  shared.set(name, entry)
  entry.holders += 1
  return {
    url: entry.url,
    release() {
      entry.holders -= 1
      if (entry.holders > 0) return
      shared.delete(name)
      URL.revokeObjectURL(entry.url)
    },
  }
}
