/** A tab without a valid credential does not hold up the tabs that have one. */
import { defineSchema, orSet } from '@joinery/core'
import { expect, it, onTestFinished } from 'vitest'
import { openSocket } from '../../../server/test/live/harness.ts'
import { identityOf, startPeople } from '../../../server/test/live/people.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { type FileStorage, memoryFileStorage, type TabNote } from '../../src/files/storage.ts'
import { openFiles } from '../../src/files.ts'
import type { ClientOptions } from '../../src/index.ts'
import { webLocks } from '../support/locks.ts'
import { newOrigin } from './origin.ts'
import { until } from './support.ts'

const schema = defineSchema({ tags: orSet<string>() })

async function start() {
  const keys: (string | undefined)[] = []
  const at = await startPeople({
    files: memoryFiles(),
    authenticate: (_, { key }) => {
      keys.push(key)
      return key !== 'expired' && identityOf(key || 'anonymous')
    },
  })
  const origin = newOrigin(at.url)
  onTestFinished(() => origin.close())
  return { at, origin, keys }
}

/** Opens sockets that the test can cut, or have closed before the server answers. */
function interruptible() {
  const sockets: ReturnType<typeof openSocket>[] = []
  const network = {
    isDown: false,
    failures: 0,
    cut: () => sockets.at(-1)?.close(1000),
    open(url: string) {
      const socket = openSocket(url)
      sockets.push(socket)
      if (network.isDown) {
        network.failures += 1
        socket.addEventListener('open', () => socket.close(1000))
      }
      return socket
    },
  }
  return network
}

/** Returns a function that opens the same files for another tab. */
function sharedFiles(): () => FileStorage {
  const [storage, locks] = [memoryFileStorage(), webLocks()]
  const listeners: { readonly tab: object; readonly hear: (note: TabNote) => void }[] = []
  return () => {
    const tab = {}
    return {
      ...storage,
      tabs: {
        turn: (scope) => new Promise((grant) => void locks.request(scope, {}, () => new Promise<void>(grant))),
        tell: (note) => {
          for (const each of listeners) if (each.tab !== tab) each.hear(note)
        },
        listen: (hear) => void listeners.push({ tab, hear }),
      },
    }
  }
}

const signedOut = async (): Promise<string> => {
  throw new Error('signed out')
}

it.each<[string, NonNullable<ClientOptions['auth']>]>([
  ['is refused', 'expired'],
  ['returns a refused token', async () => 'expired'],
  ['throws', signedOut],
  ['never returns', () => new Promise(() => {})],
])('sends edits and files although `auth` of the first tab %s', async (_, auth) => {
  const { at, origin } = await start()
  const storage = sharedFiles()
  const limits = { retryMsMin: 5, retryMsMax: 50 }
  const first = origin.openTab({ user: 'ann', auth, limits: { authTimeoutMs: 50 } })
  const old = first.open('doc', schema)
  await old.ready
  old.change((root) => root.tags.add('old'))
  await openFiles(first, { storage: storage(), limits }).add(old, new Blob(['old']))
  await until(() => first.status.lastError !== undefined)

  const second = origin.openTab({ user: 'ann', auth: 'ann' })
  const doc = second.open('doc', schema)
  await doc.ready
  doc.change((root) => root.tags.add('new'))
  await Promise.all([old.saved(), doc.saved()])
  const { entries } = (await at.call('backend', 'GET', 'docs/doc/history')).json
  expect(new Set(entries.map(({ who }: { who: string }) => who))).toEqual(new Set(['user:ann']))
  const files = openFiles(second, { storage: storage(), limits })
  await files.add(doc, new Blob(['new']))
  await files.saved()
})

it('refuses only the tab whose token the server got', async () => {
  const { origin } = await start()
  const [, second] = ['expired', 'ann'].map((auth) => origin.openTab({ auth }))
  await until(() => second?.status.online === true)
})

it('never greets the server for a tab without a token', async () => {
  const { origin, keys } = await start()
  let calls = 0
  const auth = (): Promise<string> => {
    calls += 1
    return signedOut()
  }
  const tab = origin.openTab({ auth })
  await until(() => calls > 3)
  expect(tab.status).toMatchObject({ online: false, lastError: { code: 'CLIENT_OFFLINE' } })
  expect(keys).toEqual([])
})

it('keeps reporting a refused token when attempts end without an answer', async () => {
  const { origin } = await start()
  const network = interruptible()
  const tab = origin.openTab({ auth: async () => 'expired', openSocket: network.open })
  await until(() => tab.status.lastError?.code === 'CLIENT_UNAUTHENTICATED')
  network.isDown = true
  await until(() => network.failures > 2)
  expect(tab.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
})

it('does not return to the token of the person before, once the server has named another', async () => {
  const { origin, keys } = await start()
  const network = interruptible()
  let person = 'ann'
  const limits = { connectRetryMsMin: 600_000, connectRetryMsMax: 600_000 }
  const options = { auth: async () => person, openSocket: network.open, limits }
  const first = origin.openTab(options)
  await until(() => first.status.online)

  person = 'ben'
  network.cut()
  await until(() => !first.status.online)
  const second = origin.openTab(options)
  await until(() => first.status.online && second.status.online)
  await second.close()

  keys.length = 0
  network.cut()
  await until(() => {
    first.connectNow()
    return keys.length > 0
  })
  expect(keys).toEqual(['ben'])
})
