/** A member is public if the reference lists it. Anything else must be out of reach, or a kept name of the engine. */
import { expect, it } from 'vitest'
import { documentOf, listed, membersOf, subjects } from './subjects.ts'

it.each([...new Set(subjects.map(({ section }) => section))])(
  'docs/reference/types.md lists exactly the members of: %s',
  (heading) => {
    const offered = subjects
      .filter(({ section }) => section === heading)
      .flatMap(({ spec }) => membersOf(documentOf(spec, 'ann').root.value as object, heading))
    const own = (names: readonly (string | undefined)[] = []) =>
      [...new Set(names)].filter((name) => !listed.get('All types')?.includes(name)).sort()
    // Types that do not declare `clear` have it as another name of `observedReset`.
    const isAlias = (name: string) => name === 'clear' && !listed.get(heading)?.includes(name)
    expect(own(offered.filter((name) => !isAlias(name)))).toEqual(own(listed.get(heading)))
  },
)
