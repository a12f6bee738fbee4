import type { ReactElement, ReactNode } from 'react'

/** Stands in place of a page that cannot be shown. */
export function Notice({
  heading,
  children,
}: {
  readonly heading: string
  readonly children?: ReactNode
}): ReactElement {
  return (
    <main id="page" className="page is-gone">
      <h1>{heading}</h1>
      {children}
    </main>
  )
}
