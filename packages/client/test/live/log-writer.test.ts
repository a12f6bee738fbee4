/** The log of a document under a clock that stands still, also where the storage dies half-way. */
import { actorId, replicaId } from '@joinery/core'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { describe, expect, it } from 'vitest'
import { type FakeHost, fakeHost, settle } from '../../../http-client/test/support/fake-host.ts'
import { defaultLiveLimits, type LiveLimits } from '../../src/common/limits.ts'
import { loadRecord } from '../../src/local/load.ts'
import { LogWriter } from '../../src/local/log-writer.ts'
import type { LocalChange } from '../../src/local/pending-changes.ts'
import { documentKey, readRecord, recordName, type StashedEdit } from '../../src/local/records.ts'
import { StoredDocument } from '../../src/local/stored-document.ts'
import { readStored } from '../../src/local/stored-log.ts'
import { flakyStore } from './support.ts'

const actor = actorId(replicaId('anna'), new Uint8Array(12))
const stashed: StashedEdit = { id: 'a', code: 'forked', message: '', madeAtMs: 0, patches: [], change: '' }
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()

interface WriterOptions {
  readonly limits?: Partial<LiveLimits>
  readonly host?: FakeHost
  readonly onError?: (error: unknown) => void
}

/** A document that is a list of texts. */
async function openLog(store: Store, { limits, host = fakeHost(), onError }: WriterOptions = {}) {
  const errors: unknown[] = []
  const found = await loadRecord(store, 'acme', 'doc')
  const generation = found?.generation ?? 0
  const head = await store.head(documentKey('acme', 'doc', generation))
  const stored = new StoredDocument(store, 'acme', 'doc', { found, generation, head, parts: [] })
  const source = {
    actor: { id: actor },
    doc: { incarnation: head?.incarnation ?? 'one' },
    pending: [] as LocalChange[],
    text: '',
  }
  const copy = {
    state: source,
    ahead: new Set<LocalChange>(),
    drawName: () => 'name',
    repair() {},
    snapshot: () => ({ change: Buffer.from(source.text), attributes: '' }),
    written(_: unknown, changes: readonly LocalChange[]) {
      for (const change of changes) change.state = 'written'
    },
  }
  const onStorageError = (error: unknown): void => {
    errors.push(error)
    onError?.(error)
  }
  const context = { host, limits: { ...defaultLiveLimits, ...limits }, onStorageError }
  const writer = new LogWriter(context, copy, async (write) => {
    await stored.catchUp()
    await write(stored, 'epoch')
  })
  const changeOf = (text: string): LocalChange => ({
    ...{ bytes: Buffer.from(text), actor, first: 1, last: 1, timeMicros: 0, order: 0 },
    state: 'made',
  })
  const edit = (text: string): Promise<void> => {
    source.text += text
    source.pending.push(changeOf(text))
    return writer.write()
  }
  const replaceBy = (incarnation: string, texts: readonly string[], storedAtMs: number): Promise<void> => {
    source.doc.incarnation = incarnation
    source.pending = texts.map(changeOf)
    writer.mark({ storedAtMs })
    writer.restart({
      base: [],
      pending: [...source.pending],
      replaced: [],
      position: undefined,
      stashed: [stashed],
      onWritten() {},
    })
    return writer.write()
  }
  const read = async () => (await readStored(store, documentKey('acme', 'doc', stored.generation)))?.content
  const texts = async (): Promise<string[]> => ((await read())?.log ?? []).map(({ change }) => textOf(change))
  return { writer, source, errors, host, edit, replaceBy, read, texts }
}

/** A store that counts what it is asked to write, and dies at a given write. */
function counting(
  store: Store,
  diesAt = Number.POSITIVE_INFINITY,
): { store: Store; writes: string[]; entries: number[] } {
  const writes: string[] = []
  const entries: number[] = []
  const proxy = new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name, target)
      if (typeof value !== 'function') return value
      if (name !== 'commit' && name !== 'setValue' && name !== 'compact') return value.bind(target)
      return (...args: { entries?: unknown[] }[]) => {
        if (writes.length >= diesAt) return Promise.reject(new Error('died'))
        writes.push(name)
        if (name === 'commit') entries.push(args[0]?.entries?.length ?? 0)
        return value.apply(target, args)
      }
    },
  })
  return { store: proxy, writes, entries }
}

describe('the log', () => {
  it('gets what was changed in one turn in one step, of at most stepEntriesMax', async () => {
    const { store, entries } = counting(memoryStore())
    const { writer, edit, source } = await openLog(store, { limits: { stepEntriesMax: 3 } })
    for (let i = 0; i < 3; i += 1) void edit(`${i}`)
    await writer.flush()
    expect(entries).toEqual([3])
    for (let i = 0; i < 4; i += 1) void edit(`${i}`)
    await writer.flush()
    expect(entries).toEqual([3, 3, 1])
    expect(source.pending.every(({ state }) => state === 'written')).toBe(true)
  })

  it('has what came from the server before the changes that may build on it', async () => {
    const { writer, edit, texts } = await openLog(memoryStore())
    void edit('reply')
    writer.receive(Buffer.from('question'), undefined)
    await writer.flush()
    expect(await texts()).toEqual(['question', 'reply'])
  })

  it.each([
    ['journalEntriesMax', { journalEntriesMax: 2 }],
    ['journalBytesMax', { journalBytesMax: 4 }],
  ])('is folded beyond %s, not at it, and only when the server has everything', async (_name, limits) => {
    const { writer, source, edit, read } = await openLog(memoryStore(), { limits })
    await edit('ab')
    await edit('cd')
    source.pending = []
    await writer.save()
    expect((await read())?.log).toHaveLength(2)
    await edit('e')
    await writer.save()
    expect((await read())?.log).toHaveLength(3)
    source.pending = []
    await writer.save()
    const { snapshot, log } = (await read()) ?? {}
    expect([textOf(snapshot?.bytes as Uint8Array), log]).toEqual(['abcde', []])
  })

  it('gets marks once after markDelayMs', async () => {
    const { store, writes } = counting(memoryStore())
    const { writer, host } = await openLog(store, { limits: { markDelayMs: 100 } })
    for (let i = 1; i < 10; i += 1) writer.mark({}, [{ actor, last: i }])
    await host.advance(99)
    expect(writes).toEqual([])
    await host.advance(1)
    expect(writes).toEqual(['setValue'])
    expect(readRecord((await store.value(recordName('acme', 'doc'))) as string).stored).toBe(9)
  })

  it('is tried again after storageRetryMsMin, twice as long each time, up to storageRetryMsMax', async () => {
    const { store } = counting(memoryStore(), 0)
    const limits = { storageRetryMsMin: 10, storageRetryMsMax: 35 }
    const { writer, host, errors, edit, source } = await openLog(store, { limits })
    void edit('x')
    for (const wait of [10, 20, 35, 35]) {
      await settle()
      expect(host.timers()).toEqual([wait])
      await host.advance(wait)
    }
    expect([source.pending[0]?.state, errors.length]).toEqual(['made', 5])
    writer.loop.end('abandoned')
    await expect(writer.flush()).rejects.toMatchObject({ code: 'CLIENT_STORAGE' })
  })

  it('is tried once more, at once, when it is abandoned because a write failed', async () => {
    const disk = flakyStore()
    disk.isFull = true
    const onError = () => {
      disk.isFull = false
      writer.loop.end('abandoned')
    }
    const { writer, edit, texts } = await openLog(disk.store, { onError })
    void edit('a')
    await writer.flush()
    expect(await texts()).toEqual(['a'])
  })

  it('has a state that replaces another whole, or not at all, wherever the storage dies', async () => {
    const write = async (medium: MemoryMedium, diesAt: number): Promise<number> => {
      const { store, writes } = counting(memoryStore({ medium }), diesAt)
      const { writer, edit, replaceBy } = await openLog(store)
      for (const text of ['a', 'b']) void edit(text)
      await settle()
      void replaceBy('two', ['c', 'd'], 7)
      await settle()
      void edit('e')
      await settle()
      writer.loop.end('abandoned')
      await settle()
      await store.close()
      return writes.length
    }
    const all = await write(memoryMedium(), Number.POSITIVE_INFINITY)
    const found = new Set<string>()
    for (let diesAt = 0; diesAt <= all; diesAt += 1) {
      const medium = memoryMedium()
      await write(medium, diesAt)
      const store = memoryStore({ medium })
      const from = await loadRecord(store, 'acme', 'doc')
      const { edit, replaceBy, texts } = await openLog(store)
      found.add(`${(await texts()).join('')} ${from?.storedAtMs ?? 0}`)
      // And it goes on from there.
      await edit('z')
      await replaceBy('three', ['y'], 9)
      expect(await texts()).toEqual(['y'])
      await store.close()
    }
    expect([...found].toSorted()).toEqual([' 0', 'ab 0', 'cd 7', 'cde 7'])
  })
})
