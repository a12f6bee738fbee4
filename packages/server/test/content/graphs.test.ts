import { graph, lww, struct } from '@joinery/core'
import { expect, test } from 'vitest'
import { op, Requests, set } from './requests.ts'

test('a back end creates and removes the nodes and edges of a graph', async () => {
  const tasks = graph({ node: struct({ name: lww<string>() }) })
  const at = new Requests({ tasks, title: lww() }, ({ title }) => title.set('Plan'))
  await at.send([
    op(['tasks'], 'record', 'set', { values: { nodes: { a: { name: 'A' } } }, types: { nodes: ['ormap', {}] } }),
    set(['tasks', 'nodes', 'b'], { name: 'B' }),
    set(['tasks', 'edges', 'a/b'], {}),
  ])
  expect(at.device.root.tasks.edges()).toMatchObject([{ from: 'a', to: 'b' }])
  await at.send([op(['tasks', 'nodes'], 'ormap', 'remove', { key: 'b' })])
  expect([at.device.root.tasks.edges(), at.device.root.tasks.byId('a')?.name.value]).toEqual([[], 'A'])
})
