/** Files that maps and linked data refer to survive the collector. */
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { fill, point, schema } from '../../../client/test/formats/fixture.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { startPeople } from '../live/people.ts'
import { caller, fileServer, hashOf } from './file-server.ts'

test('properties, deleted features and edited texts keep their files', async () => {
  const hash = (content: string) => hashOf(Buffer.from(content))
  const store = memoryStore()
  const doc = (await startPeople({ store })).client(`${caller.tenant}:ann`).open('site', schema)
  await doc.loaded
  doc.change(fill)
  doc.change(({ map, data }) => {
    map.delete(map.add(point('oak', 0, { properties: { photo: hash('deleted') } })))
    map.update('pipe', { properties: { photo: hash('property') } })
    data.node('urn:pipe').set('photo', hash('value'))
    data.node('urn:pipe').set('notes', `see ${hash('text')}`)
  })
  await doc.saved()
  const clock = { nowMs: Date.now() }
  const { send, pass, read } = fileServer({ store, files: memoryFiles(() => clock.nowMs), clock })
  const [unused, used] = [Buffer.from('unused'), ['deleted', 'property', 'value', 'text'].map((s) => Buffer.from(s))]
  for (const file of [unused, ...used]) await send('site', file)
  await pass(40)
  for (const file of used) expect(await read('site', file), `${file}`).toEqual(file)
  await expect(read('site', unused)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
})
