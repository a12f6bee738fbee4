/** A member is public if the reference lists it. Anything else on a field is the engine's, and must be out of reach. */
import { expect, it } from 'vitest'
import { readSource } from '../source-tables.ts'
import { documentOf, membersOf, subjects } from './subjects.ts'

/** By heading, the names in the first column of its table. */
const listed = new Map(
  readSource('docs/reference/types.md')
    .split(/^## /m)
    .map((section) => {
      const cells = section.match(/^\| `[^|]*/gm)?.join('') ?? ''
      return [
        section.slice(0, section.indexOf('\n')),
        Array.from(cells.matchAll(/(?:\||,) `(\w+)/g), ([, name]) => name),
      ]
    }),
)

it.each([...new Set(subjects.map(({ section }) => section))])(
  'docs/reference/types.md lists exactly the members of: %s',
  (heading) => {
    const offered = subjects
      .filter(({ section }) => section === heading)
      .flatMap(({ spec }) => membersOf(documentOf(spec, 'ann').root.value as object))
    const own = (names: readonly (string | undefined)[] = []) =>
      [...new Set(names)].filter((name) => !listed.get('All types')?.includes(name)).sort()
    expect(own(offered)).toEqual(own(listed.get(heading)))
  },
)
