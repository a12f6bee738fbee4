import { expect, it } from 'vitest'
import { drainEventLoop } from '../../../scripts/vitest/pace.ts'
import { Batcher } from '../src/nats/batcher.ts'

function batcherOf() {
  const sent: string[] = []
  const answers: ((error?: Error) => void)[] = []
  const send = (items: readonly string[]): Promise<void> => {
    sent.push(items.join(' '))
    return new Promise((resolve, reject) => answers.push((error) => (error ? reject(error) : resolve())))
  }
  const batcher = new Batcher({ itemsMax: 3, bytesMax: 6, send })
  return { sent, answers, add: (item: string) => batcher.add(item, item.length) }
}

it('a batch is sent at once when it has reached either limit', async () => {
  const { sent, add } = batcherOf()
  for (const item of ['a', 'b', 'c', 'ddd', 'eee', 'f']) void add(item)
  await drainEventLoop()
  expect(sent).toEqual(['a b c', 'ddd eee'])
})

it('items wait for the batch that is on its way, even if it fails', async () => {
  const { sent, answers, add } = batcherOf()
  const first = add('a')
  await drainEventLoop()
  const others = Promise.all([add('b'), add('c')])
  await drainEventLoop()
  expect(sent).toEqual(['a'])
  answers[0]?.(new Error('refused'))
  await expect(first).rejects.toThrow('refused')
  expect(sent).toEqual(['a', 'b c'])
  answers[1]?.()
  await others
})
