/** What one undo takes back: typing in one text, or one other action. */

import { defineSchema, list, lww, orMap, pnCounter, text } from '@joinery/core'
import { beforeEach, expect, it } from 'vitest'
import { cleanUpAfterEach } from '../../../scripts/vitest/cleanup.ts'
import { type Client, createClient, type DocOf, systemHost } from '../src/index.ts'
import { discard } from './support/discard.ts'

const schema = defineSchema({
  title: lww<string>(),
  editedAt: lww<number>(),
  page: text(),
  pages: orMap(text()),
  votes: pnCounter(),
  cards: list<string>(),
})

let nowMs: number
let client: Client
let doc: DocOf<typeof schema>

beforeEach(async () => {
  nowMs = 1_800_000_000_000
  client = createClient({
    url: 'http://localhost',
    tenant: 'home',
    nodeId: 'phone',
    host: { ...systemHost, nowMs: () => nowMs },
    openSocket: () => {
      throw new Error('offline')
    },
  })
  doc = client.open('board', schema)
  await doc.ready
  expect(doc.undo.canUndo).toBe(false)
})
cleanUpAfterEach(() => discard(client))

function type(letters: string, edit: (letter: string) => void, pauseMs = 100): void {
  for (const letter of letters) {
    edit(letter)
    nowMs += pauseMs
  }
}
const inPage = (letter: string): unknown => doc.change(({ page }) => page.insert(page.length, letter))

/** The document after each undo, until nothing is left to undo. */
function undone(): unknown[] {
  const seen: unknown[] = []
  while (doc.undo.undo()) seen.push(doc.toJSON())
  return seen
}

it('typing in one text is a step, every other action one of its own', () => {
  type('typed for two seconds', inPage)
  doc.change(({ votes }) => votes.increment())
  doc.change(({ votes }) => votes.increment())
  doc.change(({ cards }) => cards.push('a'))
  doc.change(({ cards }) => cards.push('b'))
  const page = 'typed for two seconds'
  expect(undone()).toEqual([
    { page, votes: 2, cards: ['a'] },
    { page, votes: 2, cards: [] },
    { page, votes: 1, cards: [] },
    { page, votes: 0, cards: [] },
    { page: '', votes: 0, cards: [] },
  ])
  doc.undo.redo()
  expect(doc.root.page.toString()).toBe(page)
})

it('a pause, another text and another action each end a step', () => {
  type('ab', inPage)
  nowMs += 500
  type('cd', inPage)
  type('ef', (letter) => doc.change(({ pages }) => pages.open('two').insert(0, letter)))
  type('gh', inPage)
  doc.change(({ votes }) => votes.increment())
  type('ij', inPage)
  const texts = undone().map((json) => (json as { page: string }).page)
  expect(texts).toEqual(['abcdgh', 'abcdgh', 'abcd', 'abcd', 'ab', ''])
})

it('typing in a register is a step, too, with the time of the edit; setting it is one of its own', () => {
  const set = (title: string): unknown =>
    doc.change((root) => {
      root.title.set(title)
      root.editedAt.set(nowMs)
    })
  set('Old')
  set('New')
  type('s 🙂!', (letter) => set(`${doc.root.title.value}${letter}`))
  set('News 🙂')
  const titles = undone().map((json) => (json as { title?: string }).title)
  expect(titles).toEqual(['New', 'Old', undefined])
})

it('changes that are made as a group are one step, also groups in it', () => {
  doc.change(({ cards }) => cards.push('a'))
  const length = doc.undo.group(() => {
    doc.change(({ cards }) => cards.push('b'))
    doc.undo.group(() => doc.change(({ cards }) => cards.push('c')))
    nowMs += 10_000
    doc.change(({ votes }) => votes.increment())
    return doc.root.cards.length
  })
  doc.change(({ cards }) => cards.push('d'))
  expect(length).toBe(3)
  expect(undone()).toEqual([
    { cards: ['a', 'b', 'c'], votes: 1 },
    { cards: ['a'], votes: 0 },
    { cards: [], votes: 0 },
  ])
})

const drag = (times: number): void => {
  for (let i = 1; i <= times; i += 1) {
    nowMs += 16
    doc.change(({ editedAt }) => editedAt.set(i))
  }
}

it('the changes between beginStep and endStep are one step, with groups among them', () => {
  const { beginStep, endStep } = doc.undo
  doc.change(({ cards }) => cards.push('a'))
  beginStep()
  drag(10)
  doc.undo.group(() => doc.change(({ cards }) => cards.push('b')))
  drag(20)
  endStep()
  doc.change(({ cards }) => cards.push('c'))
  expect(undone()).toEqual([{ cards: ['a', 'b'], editedAt: 20 }, { cards: ['a'] }, { cards: [] }])
})

it('a step whose end was forgotten takes nothing else after a pause', () => {
  doc.undo.beginStep()
  drag(3)
  nowMs += 6000
  doc.undo.group(() => doc.change(({ cards }) => cards.push('a')))
  expect(undone()).toEqual([{ cards: [], editedAt: 3 }, { cards: [] }])
})

it('an async group is one step until it settles, and does not end a later step', async () => {
  const failing = doc.undo.group(async () => {
    drag(2)
    await Promise.resolve()
    doc.change(({ cards }) => cards.push('a'))
    doc.undo.beginStep()
    doc.change(({ cards }) => cards.push('b'))
    throw new Error('half-way')
  })
  await expect(failing).rejects.toThrow('half-way')
  doc.change(({ cards }) => cards.push('c'))
  doc.undo.endStep()
  await doc.undo.group(async () => drag(5))
  drag(1)
  expect(undone()).toEqual([
    { cards: ['a', 'b', 'c'], editedAt: 5 },
    { cards: ['a', 'b', 'c'], editedAt: 2 },
    { cards: ['a'], editedAt: 2 },
    { cards: [] },
  ])
})

it('a group that fails is undone as far as it came', () => {
  const failing = (): void => {
    doc.change(({ cards }) => cards.push('a', 'b'))
    doc.change(({ cards }) => cards.push('c'))
    throw new Error('half-way')
  }
  expect(() => doc.undo.group(failing)).toThrow('half-way')
  doc.change(({ cards }) => cards.push('d'))
  expect(undone()).toEqual([{ cards: ['a', 'b', 'c'] }, { cards: [] }])
})

it('a change with `undo: false` stays, ends no typing and takes no redo away', () => {
  const visited = (): unknown => doc.change(({ editedAt }) => editedAt.set(nowMs), { undo: false })
  type('abc', (letter) => {
    inPage(letter)
    visited()
  })
  const editedAt = nowMs - 100
  expect(undone()).toEqual([{ editedAt, page: '' }])
  visited()
  expect(doc.undo.canRedo).toBe(true)
  doc.undo.redo()
  expect(doc.toJSON()).toEqual({ editedAt: nowMs, page: 'abc' })
})

it('what a listener changes in response is undone with the change', () => {
  const counted = (): void => {
    const { cards, votes } = doc.root
    if (votes.value !== cards.length) doc.change((root) => root.votes.increment(cards.length - votes.value))
  }
  doc.subscribe(counted)
  doc.change(({ cards }) => cards.push('a'))
  doc.change(({ cards }) => cards.push('b', 'c'))
  expect(undone()).toEqual([
    { cards: ['a'], votes: 1 },
    { cards: [], votes: 0 },
  ])
})

it('a step within a group is a part of it', () => {
  const add = (card: string) => doc.change(({ cards }) => cards.push(card))
  doc.undo.group(() => {
    add('a')
    doc.undo.beginStep()
    add('b')
    doc.undo.endStep()
    add('c')
  })
  add('d')
  expect(undone()).toEqual([{ cards: ['a', 'b', 'c'] }, { cards: [] }])
})
