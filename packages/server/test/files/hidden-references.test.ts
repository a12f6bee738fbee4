/** A document can refer to a file in content that its JSON does not show. */
import { randomBytes } from 'node:crypto'
import { defineSchema, text } from '@joinery/core'
import { describeSchemas } from '@joinery/core/json-schema'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { expectedFiles } from '../../src/features/files/expected-files.ts'
import { SchemaBook } from '../../src/features/schemas/schema-book.ts'
import type { DocumentType, Operation } from '../../src/types.ts'
import { caller, fileServer, hashOf } from './file-server.ts'

const file = randomBytes(100)
const hash = hashOf(file)

async function start(type: DocumentType) {
  const clock = { nowMs: 1_800_000_000_000 }
  const store = memoryStore()
  const schemas = await SchemaBook.open({ store, random: randomBytes }, undefined)
  const server = fileServer({ store, files: memoryFiles(() => clock.nowMs), clock, schemas })
  let version = 0
  await server.send('plan', file)
  return {
    ...server,
    store,
    schemas,
    /** Resolves to the JSON of the document. */
    async edit(...ops: Operation[]): Promise<string> {
      const answer = await server.service.ops(caller, 'plan', { type, since: { version }, ops })
      version = answer.version
      return JSON.stringify(answer.snapshot)
    },
  }
}

test.each([
  ['a tree', 'tree', {}],
  ['a field', 'doc', { path: ['pages'], of: 'tree' }],
  ['a map', 'doc', { path: ['books', 'first'], of: ['ormap', 'tree'] }],
] as const)('a deleted node in %s keeps its file', async (_, type, at) => {
  const { edit, pass, read, store } = await start(type)
  await edit(
    { ...at, type: 'create', id: 'folder' },
    { ...at, type: 'create', id: 'page', parent: 'folder', values: { cover: hash } },
  )
  expect(await edit({ ...at, type: 'delete', id: 'folder' })).not.toContain(hash)
  await pass(40)
  expect((await expectedFiles(store, {}).next()).value).toMatchObject({ hash })
  expect(await edit({ ...at, type: 'restore', id: 'folder' })).toContain(hash)
  expect(await read('plan', file)).toEqual(file)
})

test('a field keeps its file while another version of the schema uses its name for another type', async () => {
  const { edit, pass, read, schemas } = await start('doc')
  await edit({ path: ['cover'], of: 'lww', set: hash })
  await schemas.change(caller.tenant, () => describeSchemas({ plan: defineSchema({ cover: text() }) }))
  expect(await edit({ path: ['cover'], of: 'text', type: 'insert', index: 0, text: 'none' })).not.toContain(hash)
  await pass(40)
  expect(await read('plan', file)).toEqual(file)
})
