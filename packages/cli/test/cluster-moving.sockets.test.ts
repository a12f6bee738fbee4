/** Export, import and mirror between two clusters. */
import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { startCluster } from './cluster-node.ts'
import { joineryHere } from './joinery.ts'

async function cluster(region = 'eu') {
  const { file, url } = await startCluster(['--store', 'memory:', '--region', region])
  const run = (...args: string[]) => joineryHere(['cluster', ...args, '--url', url])
  const exported = async () => (await run('export')).stdout
  return {
    run,
    exported,
    /** Runs a command on a file with this text. */
    take(text: string, command: string, ...flags: string[]) {
      writeFileSync(file, text)
      return run(command, file, ...flags)
    },
    async records(): Promise<object[]> {
      const lines = (await exported()).trim().split('\n')
      return lines.map((line) => ({ ...JSON.parse(line), updatedAt: undefined }))
    },
    async send(route: string, body?: object, status = 200): Promise<void> {
      const [method, path] = route.split(' ') as [string, string]
      const headers = { 'content-type': 'application/json' }
      const response = await fetch(`${url}/v1/${path}`, { method, headers, body: JSON.stringify(body) })
      expect(response.status, await response.text()).toBe(status)
    },
  }
}

const numbered = <T>(length: number, make: (id: string) => T): T[] => Array.from({ length }, (_, i) => make(`${i}`))

async function filled() {
  const old = await cluster()
  const web = { id: 'web', status: 'running', cpuCores: 2, tags: ['pci'], metadata: { owner: 'ann', rack: 7 } }
  await old.send('POST vms', { vms: [web, { id: 'db' }, { id: 'ci' }] })
  await old.send('PUT nodes/host', { region: 'asia', status: 'draining', endpoint: 'host:1' })
  await old.send('PUT vms/web/assignment', { node: 'host' })
  await old.send('PUT resources/web', { cidr: '10.0.0.0/16', vlan: 4 })
  await old.send('PUT resources/pool', { size: 1 })
  await old.send('POST counters/boots', { by: -5 })
  for (const by of [1, -1]) await old.send('POST counters/zero', { by })
  return old
}

test('an export is an inventory, which can be imported repeatedly', async () => {
  const [old, fresh] = [await filled(), await cluster()]
  const text = await old.exported()
  for (const _ of ['first', 'again']) {
    expect(await fresh.take(text, 'import')).toMatchObject({ code: 0, stdout: '9 records written\n', stderr: '' })
    expect(await fresh.records()).toEqual(await old.records())
  }
  expect(await fresh.take(text, 'compare')).toMatchObject({ code: 0, stderr: '' })
})

test('a mirror carries assignments, cleared fields and removals', async () => {
  const [old, fresh] = [await filled(), await cluster()]
  const mirror = async () => {
    expect(await fresh.take(await old.exported(), 'compare', '--mirror', '--prune')).toMatchObject({ code: 0 })
    expect(await fresh.records()).toEqual(await old.records())
  }
  await mirror()
  await old.send('POST vms', { vms: [{ id: 'web', nodeId: null, cpuCores: null, tags: [], metadata: { rack: null } }] })
  await old.send('PUT vms/db/assignment', { node: 'a' })
  await old.send('PUT resources/web', { vlan: null })
  await old.send('POST counters/boots', { by: 8 })
  const records = [{ id: 'ci' }, { kind: 'resource', id: 'pool' }, { kind: 'counter', id: 'zero' }, { id: 'absent' }]
  await old.send('POST inventory/remove', { records })
  await mirror()
  expect(await fresh.records()).toHaveLength(6)
  expect((await fresh.run('vms')).stdout).toMatch(/^db {2}- {2}a {2}eu .*\nweb {2}running {2}unassigned /)
})

test('a file that looks incomplete changes nothing, and kinds that it lacks are not pruned', async () => {
  const old = await filled()
  const before = await old.records()
  const prune = (text: string, limit: string) =>
    old.take(text, 'compare', '--mirror', '--prune', '--prune-limit', limit)
  expect((await prune('{"id":"new"}', '2')).stderr).toContain('3 records would be removed')
  expect((await prune('', '9')).stderr).toContain('empty file')
  expect(await old.records()).toEqual(before)
  expect((await prune('{"id":"new"}\n{"kind":"node","id":"a"}', '3')).stdout).toContain('db  was removed')
  expect(await old.records()).toEqual([...before.slice(0, 6), expect.objectContaining({ id: 'new' })])
})

test('by default, a mirror removes at most a tenth of the records of a kind', async () => {
  const at = await cluster()
  const vms = numbered(30, (id) => ({ id }))
  const counters = numbered(300, (id) => ({ kind: 'counter', id, value: 1 }))
  await at.send('POST inventory', { records: [...counters, ...vms] })
  const prune = (kept: number) =>
    at.take(JSON.stringify([...counters, ...vms.slice(0, kept)]), 'compare', '--mirror', '--prune')
  expect(await prune(26)).toMatchObject({ code: 2, stderr: expect.stringContaining('4 records would be removed') })
  expect(await at.records()).toHaveLength(331)
  expect(await prune(27)).toMatchObject({ code: 0 })
  expect(await at.records()).toHaveLength(328)
})

test('records that only the cluster has are differences', async () => {
  const at = await cluster()
  await at.send('POST vms', { vms: [{ id: 'a' }, { id: 'b' }] })
  const stdout = 'b  is missing from the file\n1 virtual machines are the same, 1 differences\n'
  expect(await at.take('{"id":"a"}', 'compare')).toMatchObject({ code: 1, stdout, stderr: '' })
  expect(await at.take('{"id":"a"}', 'compare', '--json')).toMatchObject({
    stdout: '{"kind":"vm","id":"b","extra":true}\n',
  })
  expect((await at.take('{"id":"a"}', 'compare', '--mirror')).stdout).toMatch(/0 differences mirrored, 1 left\n$/)
})

test('records that have outgrown a write or a request are imported, compared and mirrored', async () => {
  const [old, fresh] = [await cluster(), await cluster()]
  const fields = (prefix: string, count: number, value: string) =>
    Object.fromEntries(numbered(count, (id) => [prefix + id, value]))
  for (const prefix of 'ab') {
    await old.send('PUT vms/many', { metadata: fields(prefix, 150, 'x') })
    await old.send('PUT resources/many', fields(prefix, 150, 'x'))
    await old.send('PUT vms/large', { metadata: fields(prefix, 70, 'x'.repeat(16_000)) })
  }
  const text = await old.exported()
  expect(await fresh.take(text, 'compare')).toMatchObject({ stdout: expect.stringContaining('same, 3 differences') })
  expect(await fresh.take(text, 'import')).toMatchObject({ code: 0, stdout: '4 records written\n' })
  expect(await fresh.take(text, 'compare')).toMatchObject({
    code: 0,
    stdout: '4 records are the same, 0 differences\n',
  })
  await fresh.send('PUT vms/large', { status: 'stopped', metadata: { added: 1, b69: 'changed' } })
  expect((await fresh.take(text, 'compare', '--mirror')).stdout).toContain('3 records are the same, 3 differences')
  expect(await fresh.records()).toEqual(await old.records())
  await fresh.take('{"id":"many","complete":true}', 'import')
  expect(await fresh.records()).toContainEqual(expect.objectContaining({ id: 'many', metadata: {} }))
})

test('a long import shows its progress', async () => {
  const { stderr } = await (await cluster()).take(JSON.stringify(numbered(501, (id) => ({ id }))), 'import')
  expect(stderr).toMatch(/^writing {2}0% {2}0\/501 records\n.*100% {2}501\/501 records/s)
})

test('a table registers unknown nodes, but does not move a running one', async () => {
  const fresh = await cluster('us')
  const table = 'kind,id,nodeId,region\n,web,host,asia\n,db,a,eu\nnode,a,,eu\n'
  await fresh.take(table, 'import')
  expect((await fresh.run('vms')).stdout).toMatch(/^db {2}- {2}a {2}us .*\nweb {2}- {2}host {2}asia /)
  expect(await fresh.take(table, 'compare')).toMatchObject({ code: 0 })
})

test('an invalid record keeps the others from being written', async () => {
  const fresh = await cluster()
  const invalid = [{ kind: 'disk' }, { kind: 'counter' }, { kind: 'resource' }, { value: 1 }, { region: 'eu' }]
  for (const fields of [
    ...invalid,
    { id: '.' },
    { id: '..', complete: true },
    { nodeId: '' },
    { createdAt: 'today' },
    { complete: 'no' },
  ]) {
    const records = [{ id: 'good' }, { id: 'bad', ...fields }]
    expect(await fresh.take(JSON.stringify(records), 'import')).toMatchObject({ code: 2 })
    await fresh.send('POST inventory', { records }, 400)
  }
  await fresh.send('PUT vms/only', { status: 'running' })
  expect(await fresh.records()).toHaveLength(2)
})

test('an export names the credits that it leaves out', async () => {
  const old = await cluster()
  await old.send('POST credits/licences', { type: 'add', amount: 3 })
  expect((await old.run('export')).stderr).toMatch(/credits are not exported.*: licences\n/)
})

test('import --missing restores lost records, and leaves later writes alone', async () => {
  const at = await filled()
  const text = await at.exported()
  await at.send('DELETE vms/db')
  await at.send('PUT vms/web', { status: 'stopped' })
  expect(await at.take(text, 'import', '--missing')).toMatchObject({ code: 0, stdout: expect.stringMatching(/^1 /) })
  expect(await at.records()).toEqual(
    expect.arrayContaining(
      [{ id: 'db' }, { id: 'web', status: 'stopped' }].map((each) => expect.objectContaining(each)),
    ),
  )
})
