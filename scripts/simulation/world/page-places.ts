/** How a page reads and edits marks in each type. */
import { keysFor, offsetOf, type Place, sentenceOf, wordsOf } from '../oracle/place.ts'
import type { Tally } from '../oracle/tally.ts'
import type { Card, Root, SecondRoot } from './schema.ts'

type Path = Place['path']

/** @param names the names that records have had, by id. Those in `root` are added. */
export function placesOf(root: Root, tally: Tally, names: Map<string, string>): Place[] {
  const markOf = ({ id, name }: Card) => names.set(id, name.value ?? names.get(id) ?? id).get(id)!
  const { json, set, register, richText } = root
  const { migrated = root.outdated } = root as Partial<SecondRoot>
  const elements = [...set].sort()
  return [
    textPlace(['text'], root.text),
    textPlace(['guarded'], root.guarded),
    { ...typedPlace(['richText'], richText), rewrite: (marks) => richText.set(paragraphOf(sentenceOf(marks))) },
    listPlace(['list'], root.list),
    counterPlace(['counter'], root.counter, tally),
    textPlace(['migrated', 'text'], migrated.text),
    listPlace(['migrated', 'list'], migrated.list),
    counterPlace(['migrated', 'counter'], migrated.counter, tally),
    { path: ['register'], kind: 'register', marks: register.values, insert: (_, mark) => register.set(mark) },
    { path: ['files'], kind: 'collection', marks: root.files.map(({ name }) => name) },
    {
      path: ['set'],
      kind: 'collection',
      marks: elements,
      insert: (_, mark) => set.add(mark),
      remove: (index) => set.delete(elements[index]!),
    },
    {
      path: ['json'],
      kind: 'sequence',
      marks: (json.get(['items']) ?? []) as string[],
      insert: (index, mark) => json.insert(['items'], index, mark),
      remove: (index) => json.delete(['items', index]),
      move: (from, to) => json.move(['items'], from, to),
    },
    ...recordPlaces(root).flatMap(({ cards, ...place }) => [
      { ...place, marks: cards.map(markOf), nameless: cards.filter(({ name }) => !name.value).map(markOf) },
      ...cards.flatMap((card) => cardPlaces([...place.path, markOf(card)], card, tally)),
    ]),
  ]
}

function recordPlaces({ records, map, tree, graph }: Root): (Omit<Place, 'marks'> & { cards: readonly Card[] })[] {
  const [keys, nodes, children] = [map.keys().sort(), [...graph].map(({ id }) => id).sort(), tree.children()]
  return [
    {
      path: ['records'],
      kind: 'sequence',
      cards: [...records],
      insert: (index, name) => records.create({ name }, index),
      remove: (index) => records.delete(index),
      move: (from, to) => records.move(from, to),
    },
    {
      path: ['map'],
      kind: 'collection',
      keepsEdited: true,
      cards: keys.map((key) => map.get(key)!),
      insert: (_, name) => map.set(name, { name }),
      remove: (index) => map.delete(keys[index]!),
    },
    {
      path: ['graph'],
      kind: 'collection',
      keepsEdited: true,
      cards: nodes.map((id) => graph.get(id)!),
      insert: (_, name) => graph.create({ name }, { id: name }),
      remove: (index) => graph.delete(nodes[index]!),
    },
    {
      path: ['tree'],
      kind: 'sequence',
      keepsEdited: true,
      cards: children,
      insert: (index, name) => tree.create({ name }, children[index] ? { before: children[index].id } : {}),
      remove: (index) => tree.delete(children[index]!.id),
      move: (from, to) => tree.move(children[from]!.id, { [to < from ? 'before' : 'after']: children[to]!.id }),
    },
  ]
}

function cardPlaces(path: Path, { notes, steps, votes }: Card, tally: Tally): Place[] {
  return [
    textPlace([...path, 'notes'], notes),
    listPlace([...path, 'steps'], steps),
    counterPlace([...path, 'votes'], votes, tally),
  ]
}

function typedPlace(path: Path, field: Root['text' | 'richText']): Place {
  const text = field.toString()
  return {
    path,
    kind: 'sequence',
    marks: wordsOf(text),
    insert: (index, mark) => field.insert(offsetOf(text, index), keysFor(text, index, mark)),
    remove: (index) => field.delete(offsetOf(text, index), offsetOf(text, index + 1) - offsetOf(text, index)),
  }
}

function textPlace(path: Path, field: Root['text']): Place {
  return { ...typedPlace(path, field), rewrite: (marks) => field.set(sentenceOf(marks)) }
}

function paragraphOf(text: string) {
  return {
    type: 'doc',
    content: [{ type: 'paragraph', content: text === '' ? [] : [{ type: 'text', text }] }],
  } as const
}

function listPlace(path: Path, list: Root['list']): Place {
  return {
    path,
    kind: 'sequence',
    marks: [...list],
    insert: (index, mark) => list.insert(index, mark),
    remove: (index) => list.delete(index),
    move: (from, to) => list.move(from, to),
  }
}

function counterPlace(path: Path, counter: Root['counter'], tally: Tally): Place {
  const content = { path, kind: 'counter', marks: tally.marksIn(counter.value) } as const
  return tally.isFull ? content : { ...content, insert: (_, mark) => counter.increment(tally.allocate(mark)) }
}
