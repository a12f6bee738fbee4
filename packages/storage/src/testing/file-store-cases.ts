/** The test cases of the `FileStore` contract. */
import type { FileStore } from '@joinery/sync'
import { assert, assertEqual } from './assert.ts'

export interface FileStoreCase {
  readonly name: string
  readonly run: (context: FileStoreContext) => Promise<void>
}

export interface FileStoreContext {
  readonly store: FileStore
  /** Opens the same store as a second server would. Undefined if the adapter does not support sharing. */
  readonly other: (() => Promise<FileStore>) | undefined
}

/** A piece count that exceeds every adapter's page size, so that listings must paginate. */
const MANY = 1_050

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text)

async function namesIn(store: FileStore, folder: string): Promise<string[]> {
  const names: string[] = []
  for await (const { name } of store.list(folder)) names.push(name)
  return names
}

async function textOf(store: FileStore, name: string): Promise<string | undefined> {
  const bytes = await store.read(name)
  return bytes && new TextDecoder().decode(bytes)
}

export const fileStoreCases: readonly FileStoreCase[] = [
  {
    name: 'a piece is read as it was written, replaced, and removed',
    async run({ store }) {
      assertEqual(await textOf(store, 'a/b'), undefined, 'read before writing')
      await store.write('a/b', bytesOf('one'))
      assertEqual(await textOf(store, 'a/b'), 'one', 'read after writing')
      await store.write('a/b', bytesOf('two'))
      assertEqual(await textOf(store, 'a/b'), 'two', 'read after overwriting')
      await store.remove(['a/b', 'a/c'])
      assertEqual(await textOf(store, 'a/b'), undefined, 'read after removal')
      await store.write('a/b', bytesOf('three'))
      assertEqual(await textOf(store, 'a/b'), 'three', 'read after rewriting')
    },
  },
  {
    name: 'bytes that were handed in may change later',
    async run({ store }) {
      const bytes = bytesOf('one')
      await store.write('a', bytes)
      bytes.fill(0)
      assertEqual(await textOf(store, 'a'), 'one', 'the original bytes')
    },
  },
  {
    name: 'pieces have any size, and any bytes',
    async run({ store }) {
      const large = Uint8Array.from({ length: 1_100_000 }, (_, i) => (i * 7 + (i >> 8)) % 256)
      for (const bytes of [new Uint8Array(), large]) {
        await store.write('any', bytes)
        const read = await store.read('any')
        assertEqual(read && new Uint8Array(read), bytes, 'the bytes that were written')
      }
    },
  },
  {
    name: 'a list has the pieces below a folder, each folder without others in between',
    async run({ store }) {
      const names = ['a-b/x', 'a.b/x', 'a/x', 'a/y/z', 'a/y0', 'ab/x', 'b']
      for (const name of names.toReversed()) await store.write(name, bytesOf(name))
      const listed = await namesIn(store, '')
      assertEqual(listed.toSorted(), names, 'listed files')
      const folders = listed.map((name) => name.split('/')[0])
      const changes = folders.filter((folder, i) => folder !== folders[i - 1])
      assertEqual(changes.length, new Set(folders).size, 'files are grouped by folder')
      assertEqual((await namesIn(store, 'a/')).toSorted(), ['a/x', 'a/y/z', 'a/y0'], 'files listed under a/')
      assertEqual(await namesIn(store, 'a/y/'), ['a/y/z'], 'files listed under a/y/')
      assertEqual(await namesIn(store, 'c/'), [], 'listing of a missing folder')
    },
  },
  {
    name: 'a list says how large a piece is, and when it was written',
    async run({ store }) {
      await store.write('a', bytesOf('12345'))
      for await (const { bytes, writtenMs } of store.list('')) {
        assertEqual(bytes, 5, 'listed file size')
        assert(Math.abs(Date.now() - writtenMs) < 60_000, `the write time ${writtenMs} must be recent`)
      }
    },
  },
  {
    name: 'a list is as long as it has to be, and so is what is removed',
    async run({ store }) {
      const names = Array.from({ length: MANY }, (_, i) => `many/${String(i).padStart(6, '0')}`)
      for (let at = 0; at < MANY; at += 50) {
        await Promise.all(names.slice(at, at + 50).map((name) => store.write(name, bytesOf(name))))
      }
      assertEqual(await namesIn(store, 'many/'), names, 'listing of many files')
      await store.remove(names)
      assertEqual(await namesIn(store, ''), [], 'listing after removing all files')
    },
  },
  {
    name: 'of writes at the same time one counts, whole',
    async run({ store }) {
      const texts = Array.from({ length: 20 }, (_, i) => String(i).repeat(10_000))
      await Promise.all(texts.map((text) => store.write('a/b', bytesOf(text))))
      assert(
        texts.includes((await textOf(store, 'a/b')) ?? ''),
        'after concurrent writes, the content must equal one of them',
      )
    },
  },
  {
    name: 'other servers see what was written',
    async run({ store, other }) {
      if (other === undefined) return
      await store.write('a/b', bytesOf('one'))
      const second = await other()
      assertEqual(await textOf(second, 'a/b'), 'one', 'read on the other server')
      await second.remove(['a/b'])
      assertEqual(await textOf(store, 'a/b'), undefined, 'removed by the other server')
    },
  },
]
