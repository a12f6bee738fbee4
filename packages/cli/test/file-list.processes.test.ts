/** What the store's list of files knows reaches reports, and the copies of the store. */
import { execFileSync } from 'node:child_process'
import { existsSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { createSyncServer } from '@joinery/server'
import { openFileStore, parseFilesUrl } from '@joinery/storage/files'
import { expect, test } from 'vitest'
import { folderOfFile } from '../../server/src/features/files/pieces.ts'
import { type FileServer, fileServer, hashOf } from '../../server/test/files/file-server.ts'
import { withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const file = Buffer.from('file')
const record = `${folderOfFile({ tenant: 'acme', id: 'plan' }, hashOf(file))}record`

/** Runs commands in which `A`, `B` and `C` are stores, `@A` is the place beside `A`, and `1.gz` is an archive. */
function workspace() {
  const directory = temporaryDirectory()
  const expand = (word: string): string => {
    if (/^[A-C]$/.test(word)) return `sqlite:${join(directory, word)}`
    if (word.startsWith('@')) return `folder:${join(directory, word.slice(1))}.files`
    return word.endsWith('.gz') ? join(directory, word) : word
  }
  const run = (line: string) => joineryHere(line.split(' ').map(expand))
  const open = (place: string) => openFileStore(parseFilesUrl(expand(place)))
  return {
    expand,
    run,
    async succeed(...lines: string[]): Promise<void> {
      for (const line of lines) expect(await run(line), line).toMatchObject({ code: 0 })
    },
    async serve(name: string, place: string, use: (server: FileServer) => Promise<unknown>): Promise<void> {
      const files = await open(place)
      await withStore(expand(name), (store) => use(fileServer({ store, files, clock: { nowMs: Date.now() } })))
    },
    async changeRecord(change: (text: string) => string): Promise<void> {
      const files = await open('@A')
      await files.write(record, Buffer.from(change(Buffer.from((await files.read(record)) ?? '').toString())))
    },
  }
}

const otherIncarnation = (text: string): string => text.replace('"incarnation":"', '"incarnation":"x')
const withoutChecksum = (text: string): string => JSON.stringify({ ...JSON.parse(text), checksum: undefined })
const reported = { code: 3, stdout: expect.stringMatching(`file ${hashOf(file)} of .*"plan".*"acme"`) }

test.each(['incarnation', 'document', 'tenant'])(
  'a damaged %s is reported by ids, also after a restore',
  async (name) => {
    const { run, succeed, serve, changeRecord } = workspace()
    await serve('A', '@A', ({ add }) => add('plan', file))
    await changeRecord((text) => text.replace(`"${name}":"`, `"${name}":"x`))
    expect(await run('verify --store A')).toMatchObject(reported)
    for (const line of ['backup --store A 1.gz', 'copy-files --from A --to @C', 'migrate --from A --to C'])
      expect(await run(line), line).toMatchObject({ code: 3, stderr: expect.stringContaining('of "plan" of "acme"') })
    await succeed('restore 1.gz --store B')
    for (const store of 'BC') expect(await run(`verify --store ${store}`)).toMatchObject(reported)
  },
)

test('a file that only the list binds to its document is served by copies of the store', async () => {
  const { succeed, serve, changeRecord } = workspace()
  await serve('A', '@A', ({ add }) => add('plan', file))
  await changeRecord((text) => withoutChecksum(otherIncarnation(text)))
  await succeed('backup --store A 1.gz', 'restore 1.gz --store B', 'migrate --from A --to C')
  for (const store of 'ABC')
    await serve(store, `@${store}`, async ({ read }) => expect(await read('plan', file)).toEqual(file))
})

test('a restored file that is bound to another document is reported until it is added again', async () => {
  const { run, succeed, serve, changeRecord } = workspace()
  await serve('A', '@A', ({ add }) => add('plan', file))
  await serve('B', '@B', ({ write }) => write('plan', [file]))
  await changeRecord(withoutChecksum)
  await succeed('copy-files --from @A --to @B', 'backup --store B 1.gz', 'restore 1.gz --store C')
  expect(await run('verify --store C')).toMatchObject(reported)
  await serve('C', '@C', async ({ read, send }) => {
    await expect(read('plan', file)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
    await send('plan', file)
  })
  await succeed('verify --store C')
})

/** Restores `B` into the place of `A`, which has got a file since. */
async function withLaterFile(addedBefore: boolean) {
  const space = workspace()
  const add = () => space.serve('A', '@A', ({ add }) => add('plan', file))
  await space.serve('A', '@A', ({ write }) => write('plan', []))
  await space.succeed('backup --store A 1.gz')
  if (addedBefore) await add()
  await space.succeed('restore 1.gz --store B --files @A')
  if (!addedBefore) await add()
  return space
}

async function expectAwaited({ read, write }: FileServer): Promise<void> {
  await expect(read('plan', file)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
  await write('plan', [file])
  expect(await read('plan', file)).toEqual(file)
}

test.each([
  ['C', '@C', 'backup --store B 2.gz', 'restore 2.gz --store C'],
  ['C', '@A', 'backup --store B 2.gz --no-files', 'restore 2.gz --store C --files @A'],
  ['C', '@C', 'backup --store B 2.gz', 'restore 2.gz --store C --no-files', 'import 2.gz --store C --existing skip'],
  ['C', '@C', 'export --store B 2.gz', 'import 2.gz --store C'],
  ['C', '@C', 'migrate --from B --to C'],
  ['C', '@A', 'migrate --from B --to C --no-files'],
  ['B', '@C', 'copy-files --from B --to @C'],
])('a withheld file stays so in %s with %s after %s (%#)', async (store, place, ...lines) => {
  const { succeed, serve } = await withLaterFile(true)
  // These take the version at which the file was added.
  await serve('B', '@A', async ({ write }) => {
    for (const other of ['one', 'two']) await write('plan', [Buffer.from(other)])
  })
  await succeed(...lines)
  await serve(store, place, expectAwaited)
})

test.each([true, false])('so it does in the backup of a running server (added before: %s)', async (addedBefore) => {
  const { expand, succeed, serve } = await withLaterFile(addedBefore)
  const server = await createSyncServer({ store: expand('B'), files: expand('@A') })
  await succeed('backup --store B 2.gz').finally(() => server.close())
  await succeed('restore 2.gz --store C')
  await serve('C', '@C', expectAwaited)
})

test('copy-files names a file that the place has lost, even if an earlier copy has it', async () => {
  const { expand, run, succeed, serve } = workspace()
  await serve('A', '@A', async ({ add }) => {
    await add('plan', file)
    await add('trip', file)
  })
  await succeed('copy-files --from A --to @C')
  rmSync(join(expand('@A').slice('folder:'.length), dirname(record)), { recursive: true })
  expect(await run('copy-files --from A --to @C')).toMatchObject({ code: 3, stderr: expect.stringContaining('"plan"') })
})

test('an archive in a pipe is refused before a store is created', async () => {
  const { expand, run } = workspace()
  execFileSync('mkfifo', [expand('pipe.gz')])
  for (const command of ['restore', 'import']) {
    const refusal = { code: 2, stderr: expect.stringContaining('can be read only once') }
    expect(await run(`${command} pipe.gz --store B`)).toMatchObject(refusal)
  }
  expect(existsSync(expand('B').slice('sqlite:'.length))).toBe(false)
})

test('verify takes a lost place for damage, and checks the documents all the same', async () => {
  const { expand, run, serve } = workspace()
  await serve('A', '@A', ({ add }) => add('plan', file))
  rmSync(expand('@A').slice('folder:'.length), { recursive: true })
  expect(await run('verify --store A')).toMatchObject({ code: 3, stdout: expect.stringContaining('place for files') })
})
