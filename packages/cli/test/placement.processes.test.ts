// Release test: starts many processes.
import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { until } from '../../../scripts/vitest/until.ts'
import { nodeStarter } from './placed-nodes.ts'
import { playPage } from './tour.ts'

const names = Array.from({ length: 60 }, (_, i) => `eu/customer-${i}`).toSorted()
/** Incompressible, so that a search finds it in the files of any store. */
const contentOf = (name: string): string => createHash('sha256').update(name).digest('base64url').slice(0, 16)
const writing = (name: string) => [{ path: ['text'], of: 'lww', set: contentOf(name) }]
const foundIn = (files: string): string[] => names.filter((name) => files.includes(contentOf(name)))

test('every command of the placement guide prints the documented output', async () => {
  await playPage('docs/guides/nodes/placement.md', [7421, 7422, 7423, 8070], 6)
}, 240_000)

test.each(['sqlite', 'leveldb'])(
  '%s: sender and receiver are killed in the middle of a handover',
  async (kind) => {
    const start = await nodeStarter()
    const paris = await start('paris', 'eu')
    let [berlin, rome, tokyo] = await Promise.all([
      start('berlin', 'eu'),
      start('rome', 'eu'),
      start('tokyo', 'asia', { kind }),
    ])
    const [deleted, kept] = [names.slice(0, 10), names.slice(10)]
    for (const name of deleted) await tokyo.set(name, writing(name))
    await expect.poll(rome.documents).toEqual(deleted)
    await until(async () => (await tokyo.status()).members.length === 4)
    for (const node of [paris, berlin, rome, tokyo]) await until(node.hasSynced)
    // The first rule declares the running nodes.
    await tokyo.run('place', 'other/*')
    // Rome misses the deletions, and the handover of its shards cannot finish without it.
    await rome.kill()
    for (const name of deleted) await tokyo.delete(name)
    for (const name of kept) await tokyo.set(name, writing(name))
    expect(foundIn(tokyo.files())).toEqual(expect.arrayContaining(kept))
    expect((await tokyo.run('place', 'eu/*', '--copies', '2', '--region', 'eu')).stderr).toBe('')
    await until(async () => /handover +[1-9]\d* of 60 documents done.*rome/.test((await tokyo.run('status')).stdout))
    await Promise.all([tokyo.kill(), berlin.kill()])

    ;[berlin, rome, tokyo] = await Promise.all([
      start('berlin', 'eu'),
      start('rome', 'eu'),
      start('tokyo', 'asia', { kind }),
    ])
    await tokyo.says(/handover finished/)
    const copies = async () => (await Promise.all([paris, berlin, rome].map((node) => node.documents()))).flat().sort()
    await expect.poll(copies).toEqual(kept.flatMap((name) => [name, name]))
    for (const name of kept) expect(await tokyo.get(name)).toEqual({ text: contentOf(name) })
    for (const name of kept) await tokyo.set(name, writing(name))
    await expect.poll(() => tokyo.run('ls')).toMatchObject({ code: 0, stdout: `${kept.join('\n')}\n` })
    await tokyo.kill()
    expect(foundIn(tokyo.files())).toEqual([])
    if (kind === 'sqlite') expect(tokyo.files().includes('eu/customer')).toBe(false)
  },
  240_000,
)

test('commands fail clearly when a rule forbids access or no owner responds', async () => {
  const start = await nodeStarter()
  const hq = await start('hq', 'eu')
  const shop = await start('shop', 'eu')
  await hq.set('prices', writing('prices'), { replicated: true })
  expect((await hq.run('place', '--copies', '2')).code).toBe(2)
  expect((await hq.run('place', '*', '--region', '')).code).toBe(2)
  expect((await hq.run('retire', 'nobody')).stderr).toContain('PLACEMENT_INVALID')
  await hq.run('place', 'staff/*', '--nodes', 'shop', '--confined')
  expect((await hq.run('get', 'staff/1')).stderr).toContain('PLACEMENT_CONFINED')
  await hq.run('place', 'till/*', '--nodes', 'shop')
  const reported = async () => (await hq.status()).placement?.nodes.at(-1)?.handingOver
  await expect.poll(reported).toBe(0)
  await shop.kill()
  const [listed, read] = await Promise.all([hq.run('ls'), hq.run('get', 'till/1')])
  expect(listed).toEqual({ code: 1, stdout: 'prices\n', stderr: expect.stringContaining('till/*, because shop') })
  expect(read.stderr).toContain('PLACEMENT_NO_OWNER')
  await hq.says(/shards have too few copies/)
  expect(await reported()).toBeUndefined()
  expect(await (await fetch(`${hq.url}/metrics`)).text()).toContain('shards_unavailable{rule="till/*"} 1\n')
}, 240_000)
