/** A restored store shares the place for files with its original, which has gone on after the backup. */
import { join } from 'node:path'
import { openFileStore, parseFilesUrl } from '@joinery/storage/files'
import { expect, test } from 'vitest'
import { fileServer } from '../../server/test/files/file-server.ts'
import { withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const [unused, first, second] = [Buffer.from('unused'), Buffer.from('first'), Buffer.from('second')]

test.each([
  [[], 'before'],
  [['--no-files'], 'before'],
  [[], 'after'],
  [['--no-files'], 'after'],
])('a later file is served once its document refers to it (%j, added %s the restore)', async (flags, added) => {
  const directory = temporaryDirectory()
  const [original, restored] = [`sqlite:${join(directory, 'a')}`, `sqlite:${join(directory, 'b')}`]
  const [place, backup] = [`folder:${join(directory, 'files')}`, join(directory, 'backup')]
  const files = await openFileStore(parseFilesUrl(place))
  const serving = (url: string, aheadMs: number, use: (server: ReturnType<typeof fileServer>) => Promise<void>) =>
    withStore(url, (store) => use(fileServer({ store, files, clock: { nowMs: Date.now() + aheadMs } })))
  await serving(original, -1_000, async ({ write, send }) => {
    await write('plan', [])
    await send('plan', unused)
  })
  const from = flags.length > 0 ? flags : ['--files', place]
  expect(await joineryHere(['backup', '--store', original, backup, ...from])).toMatchObject({ code: 0 })
  const restore = async () =>
    expect(await joineryHere(['restore', backup, '--store', restored, '--files', place])).toMatchObject({ code: 0 })
  if (added === 'after') await restore()
  await serving(original, 1_000, async ({ add, send }) => {
    await send('plan', first)
    await add('plan', second)
  })
  if (added === 'before') await restore()

  await serving(restored, 2_000, async ({ write, send, read }) => {
    expect(await read('plan', unused)).toEqual(unused)
    // These take the version at which the second file was added.
    for (const referred of [[unused], []]) await write('plan', referred)
    for (const file of [first, second]) await expect(read('plan', file)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
    await write('plan', [first])
    await send('plan', second)
    for (const file of [first, second]) expect(await read('plan', file)).toEqual(file)
  })
})
