/** How the back end reads marks in its view, and the operations with which it edits them. */
import type { Operation } from '@joinery/http-client'
import { keysFor, offsetOf, type Place, sentenceOf, wordsOf } from '../oracle/place.ts'
import type { Tally } from '../oracle/tally.ts'

interface CardJson {
  readonly name: string
  readonly notes?: string
  readonly steps?: string[]
  readonly votes?: number
}

export interface BoardJson {
  readonly text?: string
  readonly list?: string[]
  readonly set?: string[]
  readonly records?: CardJson[]
}

type Send = (operation: Operation) => void

const types = { notes: 'text', steps: 'rga', votes: 'pncounter' }

export function httpPlacesOf(board: BoardJson, tally: Tally, send: Send): Place[] {
  const { text = '', list = [], set = [], records = [] } = board
  const at =
    (of: string, ...path: (string | number)[]): Send =>
    (operation) =>
      send({ path, of, ...operation })
  return [
    textPlace(['text'], text, at('text', 'text')),
    listPlace(['list'], list, at('rga', 'list')),
    {
      path: ['set'],
      kind: 'collection',
      marks: set,
      insert: (_, elem) => at('orset', 'set')({ type: 'add', elem }),
      remove: (index) => at('orset', 'set')({ type: 'remove', elem: set[index]! }),
    },
    {
      ...listPlace(
        ['records'],
        records.map(({ name }) => name),
        at('rga', 'records'),
      ),
      insert: (index, name) => at('rga', 'records')({ type: 'create', index, values: { name }, types }),
    },
    ...records.flatMap(({ name, notes = '', steps = [], votes = 0 }, index): Place[] => {
      const save = (values: Operation) => at('record', 'records', index)({ type: 'set', values, types })
      return [
        {
          ...textPlace(['records', name, 'notes'], notes, at('text', 'records', index, 'notes')),
          rewrite: (marks) => save({ notes: sentenceOf(marks) }),
        },
        listPlace(['records', name, 'steps'], steps, at('rga', 'records', index, 'steps')),
        {
          path: ['records', name, 'votes'],
          kind: 'counter',
          marks: tally.marksIn(votes),
          ...(!tally.isFull && { insert: (_, mark) => save({ votes: votes + tally.allocate(mark) }) }),
        },
      ]
    }),
  ]
}

function textPlace(path: Place['path'], text: string, send: Send): Place {
  return {
    path,
    kind: 'sequence',
    marks: wordsOf(text),
    insert: (index, mark) => send({ type: 'insert', index: offsetOf(text, index), text: keysFor(text, index, mark) }),
    remove: (index) =>
      send({ type: 'delete', index: offsetOf(text, index), count: offsetOf(text, index + 1) - offsetOf(text, index) }),
  }
}

function listPlace(path: Place['path'], marks: readonly string[], send: Send): Place {
  return {
    path,
    kind: 'sequence',
    marks,
    insert: (index, mark) => send({ type: 'insert', index, values: [mark] }),
    remove: (index) => send({ type: 'delete', index }),
  }
}
