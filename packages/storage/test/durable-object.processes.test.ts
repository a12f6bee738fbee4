import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { startWorkerd, type Workerd } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { format } from '../src/sqlite/schema.ts'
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

test.runIf(process.env.JOINERY_SOAK)('many more random runs agree with the model', async () => {
  const name = names.find((each) => each.includes('random runs'))
  for (let seed = 6; seed < 100; seed += 5) await call(`seed-${seed}/test`, { name, seed })
})

const golden = (number: number) => new URL(`./golden/durable-object-format-${number}.sql`, import.meta.url)

test('format 3 is written as in the golden file', async () => {
  expect(format, 'a new step of the SQLite schema needs one in durable-object/schema.ts').toBe(7)
  const written = await call<string>('written/writeDump')
  if (process.env.JOINERY_UPDATE_GOLDEN && !existsSync(golden(3))) writeFileSync(golden(3), written)
  expect(written).toBe(readFileSync(golden(3), 'utf8'))
})

test.each([1, 2, 3])('the golden file of format %i is read and appended to', (number) =>
  call(`read-${number}/checkDump`, readFileSync(golden(number), 'utf8')),
)

test('SIGKILL under load loses no acknowledged commit', async () => {
  const acknowledged = new Map(['a', 'b', 'c', 'd'].map((id) => [id, 0]))
  for (let round = 0; round < (process.env.JOINERY_SOAK ? 30 : 2); round += 1) {
    let left = 9 + ((round * 7) % 11)
    const write = async (id: string) => {
      try {
        while (left > 0) {
          acknowledged.set(id, await call('killed/append', id))
          left -= 1
        }
        await workerd.kill()
      } catch (error) {
        if (left > 0) throw error
      }
    }
    await Promise.all([...acknowledged.keys()].map(write))
    await workerd.restart()
    for (const [id, version] of acknowledged) expect(await call('killed/count', id)).toBeGreaterThanOrEqual(version)
  }
})
