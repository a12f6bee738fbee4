import type { Store, StoreEvent } from '@joinery/sync'
import { assert, assertEqual, outcomeOf } from './assert.ts'
import { append, begin, doc, docAt, needing, receiptOf, type StoreCase, test } from './case.ts'

const documents = Array.from({ length: 3 }, (_, i) => docAt(`doc ${i}`))

/** Watches a store and returns the array to which its notifications are appended. */
function heardBy(store: Store): StoreEvent[] {
  const heard: StoreEvent[] = []
  store.watch!((event) => heard.push(event))
  return heard
}

/** Polls until `holds` returns true, and fails after about 5 seconds. */
async function until(holds: () => boolean, what: string): Promise<void> {
  for (let i = 0; i < 500 && !holds(); i += 1) await new Promise((resolve) => setTimeout(resolve, 10))
  assert(holds(), what)
}

/** Appends to the documents round-robin, retrying each commit until it succeeds. Returns the stored changes. */
async function writeMany(store: Store, name: string, commits: number): Promise<string[]> {
  const acknowledged: string[] = []
  for (let i = 0; i < commits;) {
    const key = documents[i % documents.length]!
    const { version } = (await store.head(key))!
    const change = `${name} ${i}`
    if ((await outcomeOf(store.commit(append(key, version, { changes: [change] })))) !== 'stored') continue
    acknowledged.push(change)
    i += 1
  }
  return acknowledged
}

export const ownerCases: readonly StoreCase[] = needing('manyOwners', [
  test('owners share the data, and each has an owner slot of its own', async ({ store, openAgain }) => {
    const [second, third] = [await openAgain(), await openAgain()]
    const all = [store, second, third]
    assertEqual(new Set(all.map(({ identity }) => identity.seat)).size, 3, 'owner slots')
    assertEqual(new Set(all.map(({ identity }) => identity.storeId)).size, 1, 'store ids')
    assertEqual(
      all.map(({ identity }) => identity.continuous),
      [false, false, false],
      'a new slot is not a continuation',
    )
    await store.commit(begin(doc, { receipt: receiptOf('key') }))
    await second.setValue('name', 'value')
    assertEqual((await third.head(doc))?.version, 1, 'a commit is read by the others')
    assertEqual(await third.receipt('tenant', 'scope', 'key'), receiptOf('key'), 'the receipt is shared')
    assertEqual(await store.value('name'), 'value', 'the value is shared')
  }),
  test('a free owner slot is claimed again and continues; present owners keep theirs', async ({ store, openAgain }) => {
    const second = await openAgain()
    const { identity } = store
    await store.close()
    const again = await openAgain()
    assertEqual(again.identity, { ...identity, continuous: true }, 'the slot of the owner that left')
    await second.commit(begin(doc))
    await again.commit(append(doc, 1))
    const third = await openAgain()
    assert(
      ![second, again].some((other) => other.identity.seat === third.identity.seat),
      'each open store instance must have a unique owner slot',
    )
  }),
  test('of owners that commit on one version exactly one wins', async ({ store, openAgain }) => {
    const owners = [store, await openAgain(), await openAgain()]
    for (let i = 0; i < 15; i += 1) {
      const key = docAt(`contested ${i}`)
      const begun = await Promise.all(
        owners.map((owner, at) => outcomeOf(owner.commit(begin(key, { incarnation: `i${at}` })))),
      )
      assertEqual(begun.filter((outcome) => outcome === 'stored').length, 1, 'successful creations')
      const { incarnation } = (await store.head(key))!
      assertEqual(incarnation, `i${begun.indexOf('stored')}`, 'the head has the winner')
      const appended = await Promise.all(
        owners.map((owner) => outcomeOf(owner.commit(append(key, 1, { incarnation })))),
      )
      assertEqual(appended.filter((outcome) => outcome === 'stored').length, 1, 'number of successful writes')
      assertEqual(appended.filter((outcome) => outcome === 'STORE_CONFLICT').length, 2, 'number of conflicts')
    }
  }),
  test('owners that race lose nothing, and a reader of the order of arrival misses nothing', async ({
    store,
    openAgain,
  }) => {
    for (const key of documents) await store.commit(begin(key))
    const owners = [store, await openAgain(), await openAgain()]
    const reader = await openAgain()
    let isDone = false
    const read: string[] = []
    const reading = (async () => {
      for (let after = 0; ;) {
        // Check before reading, so that the loop ends only on an empty page read after all writes finished.
        const isLast = isDone
        const page = await reader.tenantLog('tenant', { after, limit: 7 })
        for (const { position, change } of page) {
          assert(position > after, 'log positions must increase')
          after = position
          read.push(new TextDecoder().decode(change))
        }
        if (isLast && page.length === 0) return
      }
    })()
    const writing = Promise.all(owners.map((owner, i) => writeMany(owner, `owner ${i}`, 40)))
    const acknowledged = await writing.finally(() => {
      isDone = true
    })
    await reading
    const changes = read.filter((change) => change !== 'change')
    assertEqual(changes.length, 120, 'number of log entries')
    assertEqual([...changes].sort(), acknowledged.flat().sort(), 'a paging reader sees each entry once')
    for (const key of documents) {
      const log = await store.log(key, { after: 0, limit: 1000 })
      assertEqual(
        log.map(({ version }) => version),
        Array.from({ length: log.length }, (_, i) => i + 1),
        'versions without gaps or duplicates',
      )
    }
  }),
  test("an owner is notified of the others' commits when it can read them, and not of its own", async ({
    store,
    openAgain,
  }) => {
    const other = await openAgain()
    const mine = heardBy(store)
    const theirs = heardBy(other)
    await store.commit(begin(doc, { changes: ['a', 'b'] }))
    const key = docAt('na\u00efve \u{1f600}\0"\\', 'another \uffff')
    await store.commit(begin(key))
    await until(() => theirs.length === 2, 'expected two notifications')
    assertEqual(
      theirs,
      [
        { type: 'commit', key: doc, version: 2 },
        { type: 'commit', key, version: 1 },
      ],
      'watch events',
    )
    other.watch!(({ type }) => assertEqual(type, 'commit', 'event type'))
    await other.commit(append(doc, 2))
    await until(() => mine.length === 1, 'each store instance must be notified of commits by the other')
    assertEqual(mine, [{ type: 'commit', key: doc, version: 3 }], 'only commits by the other owner')
    assertEqual((await store.head(doc))?.version, 3, 'a notified commit can be read')
    assertEqual(theirs.length, 2, 'no notification of own commits')
  }),
  test('there are no notifications of refused commits, nor after watching has stopped', async ({
    store,
    openAgain,
  }) => {
    const other = await openAgain()
    const heard: StoreEvent[] = []
    const stop = other.watch!((event) => heard.push(event))
    await store.commit(begin(doc))
    await Promise.all([outcomeOf(store.commit(append(doc, 7))), outcomeOf(store.commit(begin(doc, { on: 1 })))])
    await store.commit(append(doc, 1))
    await until(() => heard.length === 2, 'expected two notifications')
    assertEqual(
      heard.map((event) => (event.type === 'commit' ? event.version : 0)),
      [1, 2],
      'notified versions',
    )
    stop()
    const later = heardBy(other)
    await store.commit(append(doc, 2))
    await until(() => later.length === 1, 'a newly registered watcher must be notified')
    assertEqual(heard.length, 2, 'the stopped watcher is not notified')
  }),
])
