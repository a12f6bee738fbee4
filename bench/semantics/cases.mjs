/**
 * What two people do at the same time, what they mean, and how each engine is told. An engine without an entry cannot
 * do it.
 */
import { loro, NOTHING, yjs } from './peers.mjs'

/** `A(C) B(D)`: folders A and B with a page each. */
const folders = {
  joinery: (_, pages) => {
    for (const [id, parent] of [['A'], ['B'], ['C', 'A'], ['D', 'B']]) pages.create({ title: id }, { id, parent })
  },
  loro: (_, pages) => {
    const nodes = {}
    for (const [title, parent] of [['A'], ['B'], ['C', 'A'], ['D', 'B']]) {
      nodes[title] = parent === undefined ? pages.createNode() : nodes[parent].createNode()
      nodes[title].data.set('title', title)
    }
  },
}

const titled = (pages, title) => pages.getNodes().find((node) => node.data.get('title') === title)
const move = (title, parent) => ({
  joinery: (_, pages) => pages.move(title, { parent }),
  loro: (_, pages) => pages.move(titled(pages, title).id, titled(pages, parent).id),
})
const remove = (title) => ({
  joinery: (_, pages) => pages.delete(title),
  loro: (_, pages) => pages.delete(titled(pages, title).id),
})
const create = (parent, ...titles) => ({
  joinery: (_, pages) => {
    for (const title of titles) pages.create({ title }, { id: title, parent })
  },
  loro: (_, pages) => {
    for (const [i, title] of titles.entries()) titled(pages, parent).createNode(i).data.set('title', title)
  },
})

/** The edits of one row, by engine. */
const row = (does, means, begin, one, other) => ({ does, means, begin, one, other })

const task = { title: 'milk', done: false }
const withTask = {
  joinery: (data) => data.set(['task'], task),
  yjs: (data) => data.set('task', yjs.map(task)),
  automerge: (data) => {
    data.task = { ...task }
  },
  loro: (data) => {
    const map = data.setContainer('task', loro.map())
    for (const [key, value] of Object.entries(task)) map.set(key, value)
  },
}
const done = {
  joinery: (data) => data.set(['task', 'done'], true),
  yjs: (data) => data.get('task').set('done', true),
  automerge: (data) => {
    data.task.done = true
  },
  loro: (data) => data.get('task').set('done', true),
}
const nothing = { joinery: NOTHING, yjs: NOTHING, automerge: NOTHING, loro: NOTHING }

export const cases = [
  row(
    'Both create `config`, one with `logo`, the other with `color`',
    'both keys',
    nothing,
    {
      joinery: (data) => data.set(['config'], { logo: 1 }),
      yjs: (data) => data.set('config', yjs.map({ logo: 1 })),
      automerge: (data) => {
        data.config = { logo: 1 }
      },
      loro: (data) => data.setContainer('config', loro.map()).set('logo', 1),
    },
    {
      joinery: (data) => data.set(['config'], { color: 2 }),
      yjs: (data) => data.set('config', yjs.map({ color: 2 })),
      automerge: (data) => {
        data.config = { color: 2 }
      },
      loro: (data) => data.setContainer('config', loro.map()).set('color', 2),
    },
  ),
  row(
    'Both create the list `tags`, with `a` and with `b`',
    'both elements',
    nothing,
    {
      joinery: (data) => data.push(['tags'], 'a'),
      yjs: (data) => data.set('tags', yjs.list(['a'])),
      automerge: (data) => {
        data.tags = ['a']
      },
      loro: (data) => data.setContainer('tags', loro.list()).push('a'),
    },
    {
      joinery: (data) => data.push(['tags'], 'b'),
      yjs: (data) => data.set('tags', yjs.list(['b'])),
      automerge: (data) => {
        data.tags = ['b']
      },
      loro: (data) => data.setContainer('tags', loro.list()).push('b'),
    },
  ),
  row(
    'One deletes a task, the other marks it as done',
    'the edit stays',
    withTask,
    {
      joinery: (data) => data.delete(['task']),
      yjs: (data) => data.delete('task'),
      automerge: (data) => {
        delete data.task
      },
      loro: (data) => data.delete('task'),
    },
    done,
  ),
  row(
    'One replaces a task by another value with a new title, the other marks it as done',
    'new title, done',
    withTask,
    {
      joinery: (data) => data.set(['task'], { title: 'bread', done: false }),
      yjs: (data) => data.set('task', yjs.map({ title: 'bread', done: false })),
      automerge: (data) => {
        data.task = { title: 'bread', done: false }
      },
      loro: (data) => {
        const map = data.setContainer('task', loro.map())
        map.set('title', 'bread')
        map.set('done', false)
      },
    },
    done,
  ),
  row('One puts folder A into B, the other B into A', 'the later move', folders, move('A', 'B'), move('B', 'A')),
  row('One deletes folder B, the other creates E in it', 'B with E', folders, remove('B'), create('B', 'E')),
  row('One deletes folder B, the other moves C into it', 'B with C', folders, remove('B'), move('C', 'B')),
  row(
    'One adds 1, 2, 3 to folder A, the other 4, 5, 6',
    'not mixed',
    folders,
    create('A', '1', '2', '3'),
    create('A', '4', '5', '6'),
  ),
]
