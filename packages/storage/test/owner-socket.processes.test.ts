/** An embedded store keeps its owner although that process copies its files, which releases the file lock. */
import { spawnSync } from 'node:child_process'
import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { openStore, parseStoreUrl } from '../src/url.ts'
import { requireBuild } from './crash/writer-process.ts'
import { changesOf, write } from './store-helpers.ts'

requireBuild()
const root = temporaryDirectory()

/** Opens a store in another process, and returns `opened` or the code of the refusal. */
function openElsewhere(url: string, then: 'store.close()' | 'process.kill(process.pid, 9)' = 'store.close()'): string {
  const script = `
    import { writeSync } from 'node:fs'
    import { openStore, parseStoreUrl } from '${new URL('../dist/url.js', import.meta.url)}'
    await openStore(parseStoreUrl(process.argv[1])).then(
      (store) => { writeSync(1, 'opened'); return ${then} },
      (error) => writeSync(1, error.code),
    )`
  return spawnSync(process.execPath, ['--input-type=module', '-e', script, url], { encoding: 'utf8' }).stdout
}

const socketsIn = (directory: string) =>
  readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isSocket())

describe.each([
  ['sqlite', false, 'a'],
  ['sqlite', true, 'b'],
  ['leveldb', false, 'c'],
  ...(process.platform === 'linux' ? [['sqlite', true, 'long'.repeat(40)] as const] : []),
] as const)('a %s store (journal: %s, case %#)', (kind, journal, name) => {
  const directory = join(root, name)
  const url = `${kind}:${join(directory, 'store')}`

  async function open() {
    const store = await openStore(parseStoreUrl(url), { journal })
    onTestFinished(() => store.close())
    return store
  }

  test('is refused to another process after a copy of its folder, until it is closed', async () => {
    const store = await open()
    await write(store, 1)
    cpSync(directory, `${directory}-copy`, { recursive: true })
    expect(openElsewhere(url)).toBe('STORE_LOCKED')
    await write(store, 1)
    await store.close()
    expect(socketsIn(directory)).toEqual([])
    expect(openElsewhere(url)).toBe('opened')
    expect(await changesOf(await open())).toHaveLength(2)
  })

  test('takes over the socket of an owner that was killed', async () => {
    expect(openElsewhere(url, 'process.kill(process.pid, 9)')).toBe('opened')
    expect(socketsIn(directory)).toHaveLength(1)
    await open()
    cpSync(directory, `${directory}-again`, { recursive: true })
    expect(openElsewhere(url)).toBe('STORE_LOCKED')
  })
})
