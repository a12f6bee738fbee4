import { type ReactElement, useState } from 'react'

const PAGE = 50

/** Returns the first items of a long list and, unless they are all, a button that shows more. */
export function usePaged<T>(items: readonly T[]): readonly [shown: readonly T[], more: ReactElement | false] {
  const [count, setCount] = useState(PAGE)
  const more = items.length > count && (
    <button type="button" className="link" onClick={() => setCount(count + PAGE)}>
      Show more of {items.length.toLocaleString()}
    </button>
  )
  return [items.slice(0, count), more]
}
