import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { renameBranches } from '../../src/branches.ts'
import { insertTyped } from '../../src/containers/text.ts'
import { Doc, defineSchema, orMap, purge, purgeExpired, richText, type Text, text } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { DAY_MS, team, transfers, type User } from './users.ts'

const schema = defineSchema({ notes: text() })
type Person = User<typeof schema.fields>

const shown = ({ doc }: Person): string => `${doc.root.notes}`

/** Types as in an editor, one change for each key. `<` is the backspace key, and `>` the delete key. */
function press(user: Person, position: number, keys: string): void {
  let at = position
  for (const key of keys) {
    if (key === '<') at -= 1
    user.edit(({ notes }) => ('<>'.includes(key) ? notes.delete(at, 1) : insertTyped(notes, at++, key)))
  }
}

const corrections: [string, (user: Person) => unknown][] = [
  ['set', (user) => user.edit(({ notes }) => notes.set('a the b'))],
  ['set without undo', ({ doc }) => doc.change(({ notes }) => notes.set('a the b'), { undo: false })],
  ['typing over it', (user) => user.edit(({ notes }) => [notes.delete(2, 3), insertTyped(notes, 2, 'the')])],
  ['backspace', (user) => press(user, 5, '<<<the')],
  ['delete', (user) => press(user, 2, '>>>the')],
  ['backspace, with a typing error', (user) => press(user, 5, '<<<r<the')],
]

describe.each(transfers)('by %s', (by) => {
  const holding = (content: string) => team(schema, ({ notes }) => notes.set(content), by)

  function corrected() {
    const people = holding('a teh b')
    for (const user of [people.ann, people.ben]) user.edit(({ notes }) => notes.set('a the b'))
    expect(people.sync().notes).toBe('a the b')
    return people
  }

  test.each([
    ['receive', 'received', 'get', ['get', 'received']],
    ['cat', 'cats', 'cart', ['cart', 'cats']],
    ['cat', 'cats', 'cats', ['cats']],
    ['carts', 'cart', 'cats', ['cart', 'cats']],
  ])('setting %s to %s and %s replaces the word, although a letter would do', (word, first, second, words) => {
    const { ann, ben, sync } = holding(word)
    ann.edit(({ notes }) => notes.set(first))
    ben.edit(({ notes }) => notes.set(second))
    expect(`${sync().notes}`.split(' ').sort()).toEqual(words)
  })

  test('a form that sets its text on every key replaces a word once', () => {
    const { ann, ben, sync } = holding('cat')
    const idsAfter = (word: string) => {
      ann.edit(({ notes }) => notes.set(word))
      return ann.doc.root.notes.ids()
    }
    const [first, ...later] = ['catc', 'catcj', 'catc', 'catch'].map(idsAfter)
    for (const ids of later) expect(ids.slice(0, 4)).toEqual(first)
    ben.edit(({ notes }) => notes.set('dog'))
    expect(`${sync().notes}`.split(' ').sort()).toEqual(['catch', 'dog'])
  })

  test.each(corrections)('a correction by %s and any equal one show once', (_, first) => {
    for (const [, second] of corrections) {
      const { ann, ben, cem, sync } = holding('a teh b')
      first(ann)
      second(ben)
      first(cem)
      expect(sync().notes).toBe('a the b')
    }
  })

  test('a covered word shows whole after somebody has replaced a letter in it', () => {
    const { ann, ben, cem, sync } = holding('a teh b')
    for (const user of [ann, ben]) user.edit(({ notes }) => notes.set('a the b'))
    ann.receive(ben, by)
    cem.receive(ben, by)
    cem.edit(({ notes }) => [notes.delete(3, 1), insertTyped(notes, 3, 'i')])
    expect(sync().notes).toBe('a the tie b')
  })

  test('equal corrections show once if the word was typed in pieces', () => {
    for (const [, first] of corrections) {
      const { ann, ben, cem, sync } = holding('a h b')
      press(cem, 2, 'te')
      sync()
      first(ann)
      press(ben, 5, '<<<the')
      expect(sync().notes).toBe('a the b')
    }
  })

  test('equal corrections inside a word show once, but those of two places do not', () => {
    for (const [places, keys, merged] of [
      [[3, 3], '<<he', 'the'],
      [[2, 3], '<x', 'txx'],
    ] as const) {
      const { users, sync } = holding('teh')
      for (const [i, place] of places.entries()) press(users[i]!, place, keys)
      expect(sync().notes).toBe(merged)
    }
  })

  test('equal replacements show once beside another one', () => {
    const { users, sync } = holding('100')
    for (const [i, word] of ['300', '150', '300'].entries()) users[i]?.edit(({ notes }) => notes.set(word))
    expect(sync().notes).toBe('300 150')
  })

  test.each([0, 1])('undo by author %i leaves the correction of the other', (first) => {
    const { users, sync } = corrected()
    for (const [i, action, left] of [
      [first, 'undo', 'a the b'],
      [1 - first, 'undo', 'a teh b'],
      [first, 'redo', 'a the b'],
      [1 - first, 'redo', 'a the b'],
    ] as const) {
      users[i]?.restart()
      users[i]?.[action]()
      expect(sync().notes).toBe(left)
    }
  })

  test.each(['a  b', 'a th b', 'a then b', 'a tXhe b', 'a one b', 'a the the b', ''])(
    'anybody can edit the word to "%s", and undo that',
    (edited) => {
      for (const i of [0, 1, 2]) {
        const { users, ann, sync } = corrected()
        users[i]?.edit(({ notes }) => notes.set(edited))
        expect(sync().notes).toBe(edited)
        users[i]?.undo()
        expect(sync().notes).toBe('a the b')
        ann.undo()
        expect(sync().notes).toBe('a the b')
      }
    },
  )

  test.each([0, 1])('what somebody types behind the word outlasts the undo by author %i', (author) => {
    const { users, cem, sync } = corrected()
    press(cem, 5, 'se two')
    sync()
    users[author]?.undo()
    expect(sync().notes).toBe('a these two b')
  })

  test('numbers that begin alike stay whole if one or both typists see the other’s first digit', () => {
    for (const receivers of [[], [0], [1], [0, 1]]) {
      const { users, ann, ben, sync } = holding('100')
      for (const user of [ann, ben]) press(user, 3, '<<<3')
      for (const i of receivers) users[i]?.receive(users[1 - i]!, by)
      press(ann, 1, '00')
      press(ben, 1, '50')
      expect([ann, ben].map(shown)).toEqual(['300', '350'])
      expect(sync().notes).toBe('300 350')
    }
  })

  test('two rivals that an edit makes equal both stay', () => {
    const { ann, ben, cem, sync } = holding('100')
    ann.edit(({ notes }) => notes.set('300'))
    ben.edit(({ notes }) => notes.set('3000'))
    sync()
    press(cem, 8, '<')
    expect(sync().notes).toBe('300 300')
  })

  test('a purge leaves nothing of a deleted word', () => {
    const { cem, sync } = corrected()
    cem.edit(({ notes }) => notes.set('a b'))
    cem.edit((root) => purge(root))
    sync()
    expect(Buffer.from(cem.doc.snapshot()).includes('the')).toBe(false)
  })

  test('rich text shows equal corrections once, with the formatting around them', () => {
    const { ann, ben, cem, sync } = team(
      defineSchema({ body: richText() }),
      ({ body }) => body.insert(0, 'a teh b'),
      by,
    )
    cem.edit(({ body }) => body.mark(0, 7, 'bold'))
    sync()
    for (const user of [ann, ben]) user.edit(({ body }) => [body.delete(2, 3), body.insert(2, 'the')])
    const corrected = ann.doc.toJSON()
    expect(sync()).toEqual(corrected)
    ann.undo()
    expect(sync()).toEqual(corrected)
  })
})

test('a stored text shows the word once before it is edited, also in a map and after renaming', () => {
  const nested = defineSchema({ notes: orMap(text()) })
  const { ann, ben, sync } = team(nested, ({ notes }) => notes.set('k', 'teh'))
  for (const user of [ann, ben]) user.edit(({ notes }) => notes.get('k')?.set('the'))
  sync()
  const branch = { actor: ann.doc.actor.id, after: 0, check: 0, heir: testActor('zoe').id }
  for (const stored of [ann.doc.snapshot(), renameBranches(ann.doc.snapshot(), [branch])]) {
    const loaded = Doc.load(stored, { schema: nested, actor: testActor('dan') })
    expect(loaded.toJSON()).toEqual({ notes: { k: 'the' } })
    loaded.change(({ notes }) => notes.get('k')?.append('n'))
    expect(loaded.toJSON()).toEqual({ notes: { k: 'then' } })
  }
})

const seeds = Array.from({ length: historyRuns }, (_, i) => historySeed + i)

test('concurrent replacements show each word that is not undone once, in whatever order their keys arrive', () => {
  for (const seed of seeds) {
    const { below } = seededRandom(seed)
    const { users, sync } = team(schema, ({ notes }) => notes.set('(100)'), transfers[seed % 2])
    const words = users.map(() => ['3', '30', '300', '350'][below(4)]!)
    const changes = users.flatMap((user, i) => {
      const sent: Uint8Array[] = []
      const stop = user.doc.subscribe(({ bytes }) => sent.push(bytes as Uint8Array))
      press(user, 4, `<<<${words[i]}`)
      stop()
      return sent
    })
    for (const { doc } of users) for (const _ of changes) doc.apply(changes[below(changes.length)]!)
    const expected = () => [...new Set(words.filter(Boolean))].sort()
    expect(sync().notes?.slice(1, -1).split(' ').sort(), `seed ${seed}`).toEqual(expected())
    const undoer = below(3)
    for (const _ of `<<<${words[undoer]}`) users[undoer]?.undo()
    words[undoer] = ''
    expect(sync().notes?.slice(1, -1).split(' ').sort(), `seed ${seed}`).toEqual(expected())
  }
})

/** Makes a random edit from few choices, so that edits often coincide, and checks it against a string. */
function edit(notes: Text, below: (bound: number) => number): void {
  const before = `${notes}`
  const words = [...before.matchAll(/\w+/g)]
  const word = below(2) ? words[below(words.length + 1)] : undefined
  const at = word?.index ?? below(before.length + 1)
  const count = word?.[0].length ?? below(Math.min(3, before.length - at + 1))
  const inserted = word ? ['x', 'x', 'xx'][below(3)]! : ['', '', 'x', 'x', ' ', '\n'][below(6)]!
  const wanted = before.slice(0, at) + inserted + before.slice(at + count)
  if (below(3) === 0) notes.set(wanted)
  else {
    notes.delete(at, count)
    if (below(3)) insertTyped(notes, at, inserted)
    else notes.insertAfter(notes.ids()[at - 1], inserted)
  }
  expect(`${notes}`).toBe(wanted)
}

/** Returns a function that gives the text which a user's patches have built. */
function mirrorOf(user: Person): () => string {
  let mirror = shown(user)
  user.doc.subscribe(({ patches }) => {
    for (const patch of patches) {
      if (patch.type === 'insert') mirror = mirror.slice(0, patch.index) + patch.value + mirror.slice(patch.index)
      else if (patch.type === 'delete') mirror = mirror.slice(0, patch.index) + mirror.slice(patch.index + patch.count)
    }
  })
  return () => mirror
}

test('after random edits, undo, purges and restarts, patches, changes and snapshots give the same text', () => {
  for (const seed of seeds) {
    const { below } = seededRandom(seed)
    const { users, wall, sync } = team(schema, ({ notes }) => notes.set('ab cd'), transfers[seed % 2])
    const mirrors = users.map(mirrorOf)
    const word = ['x', 'xx'][below(2)]
    for (const user of users) user.edit(({ notes }) => notes.set(`${below(4) ? word : 'x'} cd`))
    for (let step = 0; step < 30; step += 1) {
      const i = below(3)
      const user = users[i]!
      if (below(2)) user.receive(users[below(3)]!, transfers[below(2)])
      const action = (['undo', 'undo', 'undo', 'redo', 'restart', 'purge', 'expire'] as const)[below(16)]
      if (action === 'purge') user.edit((root) => purge(root))
      else if (action === 'expire') {
        wall.ms += 31 * DAY_MS
        purgeExpired(user.doc)
      } else if (action) user[action]()
      else user.edit(({ notes }) => edit(notes, below))
      if (action === 'restart') mirrors[i] = mirrorOf(user)
      const loaded = Doc.load(user.doc.snapshot(), { schema, actor: testActor('dan') })
      expect([mirrors[i]?.(), `${loaded.root.notes}`], `seed ${seed}`).toEqual([shown(user), shown(user)])
      loaded.root.notes.ids()
      expect(`${loaded.root.notes}`, `seed ${seed}`).toBe(shown(user))
    }
    const { notes } = sync()
    expect(mirrors.map((mirror) => mirror())).toEqual([notes, notes, notes])
  }
})
