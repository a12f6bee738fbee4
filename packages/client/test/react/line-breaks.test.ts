import { seededRandom } from '@joinery/testing'
import { describe, expect, it } from 'vitest'
import { lineBreaks } from '../../src/browser/line-breaks.ts'
import { applied } from '../../src/browser/text-edit.ts'

const fields = [
  { name: 'a textarea', keys: 'ab\n', sanitise: (text: string) => text.split(/\r\n|\r|\n/).join('\n') },
  { name: 'an input', keys: 'ab', sanitise: (text: string) => text.split(/\r|\n/).join('') },
]

describe.each(fields)('line breaks in $name', ({ keys, sanitise }) => {
  const breaks = lineBreaks(keys.includes('\n'))

  it('are not touched by a key elsewhere', () => {
    const text = 'one\r\ntwo\rthree\nfour'
    expect(breaks.edit(text, `${sanitise(text)}!`)).toEqual({ at: text.length, removed: 0, inserted: '!' })
  })

  it('let the text follow random edits, and lose no more than was removed', () => {
    const random = seededRandom(1)
    const draw = (from: string, most: number) =>
      Array.from({ length: random.below(most + 1) }, () => from[random.below(from.length)]).join('')
    for (let round = 0; round < 5_000; round += 1) {
      const text = draw('ab\r\n', 10)
      const shown = sanitise(text)
      const at = random.below(shown.length + 1)
      const typed = { at, removed: random.below(shown.length - at + 1), inserted: draw(keys, 2) }
      const value = applied(shown, typed)
      const edit = breaks.edit(text, value, at + typed.inserted.length) ?? { at: 0, removed: 0, inserted: '' }
      expect(sanitise(applied(text, edit))).toBe(value)
      expect(sanitise(text.slice(edit.at, edit.at + edit.removed)).length).toBeLessThanOrEqual(typed.removed)
    }
  })
})
