/** Icons on a grid of 20 × 20, in the colour of the surrounding text. */
import type { ReactElement } from 'react'
import { paths } from './icon-paths.ts'

export type IconName = keyof typeof paths

export function Icon({ name }: { readonly name: IconName }): ReactElement {
  return (
    <svg className="icon" viewBox="0 0 20 20" width="20" height="20" aria-hidden="true" focusable="false">
      <path d={paths[name]} />
    </svg>
  )
}

/** The handle for moving an item. */
export function Grip(): ReactElement {
  return (
    <svg className="grip-dots" viewBox="0 0 20 20" width="20" height="20" aria-hidden="true" focusable="false">
      {[5, 10, 15].flatMap((y) => [7.5, 12.5].map((x) => <circle key={`${x} ${y}`} cx={x} cy={y} r="1.4" />))}
    </svg>
  )
}

/** The logo. */
export function Mark(): ReactElement {
  return (
    <svg className="mark" viewBox="0 0 512 512" width="28" height="28" aria-hidden="true" focusable="false">
      <rect width="512" height="512" rx="116" className="mark-ground" />
      <path className="mark-piece" d="M128 160h96v64h64v64h96v96h-96v-64h-64v-64h-96z" />
      <path className="mark-other" d="M288 128h96v96h-64v-32h-32z" />
    </svg>
  )
}
