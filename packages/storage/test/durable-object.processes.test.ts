import { startWorkerd, type Workerd } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { collectTests } from './durable-object/suites.ts'

let workerd: Workerd
beforeAll(async () => {
  const entry = new URL('./durable-object/worker.child.ts', import.meta.url)
  workerd = await startWorkerd({ entry, objects: { OBJECTS: 'TestObject' }, buckets: ['FILES'] })
})
afterAll(() => workerd.stop())

async function call<T>(path: string, input: unknown = null): Promise<T> {
  const request = { method: 'POST', body: JSON.stringify(input), headers: { connection: 'close' } }
  const response = await fetch(`${workerd.url}/${path}`, request)
  if (!response.ok) throw new Error(`${await response.text()}\n${workerd.log().slice(-1_000)}`)
  return (await response.json()) as T
}

const names = [...collectTests(() => expect.unreachable()).keys()]
for (const [i, name] of names.entries()) test(name, () => call(`case-${i}/test`, { name }))
