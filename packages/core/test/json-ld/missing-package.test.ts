import { expect, test, vi } from 'vitest'
import { parseJsonLd, toJsonLd, toNQuads } from '../../src/json-ld.ts'
import { nodeIn, open } from './replicas.ts'

vi.mock('jsonld', () => {
  throw new Error('not installed')
})

test('only parsing and compacting need the package jsonld', async () => {
  const doc = open('a')
  doc.change(() => nodeIn(doc).set('name', 'Oak'))
  expect(toNQuads(doc.root.data)).toContain('"Oak"')
  await expect(parseJsonLd({})).rejects.toThrow('npm install jsonld')
  await expect(toJsonLd(doc.root.data)).rejects.toThrow('npm install jsonld')
})
