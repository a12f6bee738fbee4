import { expect, it } from 'vitest'
import { inertDoc } from '../../src/binding/inert.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { schema } from './support.ts'

it('reports the placeholder of server rendering as loading', () => {
  const encryption = documentEncryption(inertDoc(schema))
  expect(encryption.status).toEqual({ state: 'loading', members: [], problems: [], waiting: [], ungranted: [] })
  expect(encryption.status).toBe(encryption.status)
})
