/** A failure that concerns one file or document does not hold up the others. */
import { expect, test, vi } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { openFiles } from '../../src/files.ts'

const content = Uint8Array.of(1, 2, 3)

/** The policy fails for the documents in `broken`. */
async function start(retryMs: number, broken = new Set<string>()) {
  const asked: string[] = []
  const server = await startPeople({
    files: 'memory:',
    policy(request) {
      const document = 'document' in request ? String(request.document) : ''
      asked.push(document)
      if (broken.has(document)) throw new Error('the lookup failed')
      return true
    },
  })
  const client = server.client('ann')
  await expect.poll(() => client.status.online).toBe(true)
  const storage = memoryFileStorage()
  const files = openFiles(client, { storage, limits: { retryMsMin: retryMs, retryMsMax: retryMs } })
  const shown = () =>
    files.uploads.list.map(({ document, state, error }) => [document, state, error?.problem?.code ?? error?.code])
  return { files, storage, shown, asked }
}

const NEVER_MS = 3_600_000

test('a file passes those that fail, without a pause, and each of them shows its cause', async () => {
  const broken = new Set(['one', 'two'])
  const { files, shown } = await start(NEVER_MS, broken)
  for (const id of ['one', 'two', 'good']) await files.add(id, content)
  await expect.poll(shown).toEqual([...broken].map((id) => [id, 'waiting', 'POLICY_UNAVAILABLE']))
  broken.clear()
  await files.saved()
})

test('a file passes one of the same document whose content cannot be read', async () => {
  const { files, storage, shown } = await start(NEVER_MS)
  vi.spyOn(storage, 'content').mockRejectedValueOnce(new Error('a bad sector'))
  await files.add('plan', content)
  await files.add('plan', Uint8Array.of(4))
  await expect.poll(shown).toEqual([['plan', 'waiting', 'CLIENT_STORAGE']])
})

test('files that fail take turns, however soon each is due again', async () => {
  const broken = new Set(['a', 'b', 'c', 'd'])
  const { files, shown, asked } = await start(0, broken)
  for (const id of broken) await files.add(id, content)
  await expect.poll(() => asked).toContain('d')
  broken.delete('d')
  await expect.poll(() => shown().map(([id]) => id)).toEqual([...broken])
})

test.each([
  ['empty', ''],
  ['.', '.'],
  ['..', '..'],
  ['a lone surrogate', '\ud800'],
  ['20,000 characters', 'x'.repeat(20_000)],
])('an id that no URL can hold is refused: %s', async (_, id) => {
  const { files, shown } = await start(NEVER_MS)
  const file = await files.add(id, content)
  await files.add('good', content)
  await expect.poll(shown).toEqual([[id, 'refused', 'CLIENT_ARGUMENT']])
  await files.uploads.discard()
  await expect(files.read(id, file)).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
})
