/** The JMeter plan in deploy/ works with a real server. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { command, ROOT, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

const PLAN = join(ROOT, 'deploy/jmeter/http-api.jmx')
const REQUESTS = 7
const { JOINERY_SOAK, JOINERY_JMETER = join(ROOT, 'scripts/jmeter/jmeter') } = process.env

function properties(xml: string, name: string): string[] {
  return xml.match(new RegExp(`(?<=<stringProp name="${name}">)[^<]*`, 'g')) ?? []
}

test('the server accepts each request of the plan', async () => {
  const { url } = await serveHere(['--store', 'memory:'])
  const [head = '', ...samplers] = readFileSync(PLAN, 'utf8')
    .replace(/\$\{__P\(\w+,(.*?)\)\}/g, '$1')
    .replace(/\$\{.*?\}/g, '1')
    .replaceAll('&amp;', '&')
    .split('<HTTPSamplerProxy')
  const values = properties(head, 'Header.value')
  const headers = Object.fromEntries(properties(head, 'Header.name').map((name, i) => [name, values[i] ?? '']))
  expect(samplers).toHaveLength(REQUESTS)
  for (const sampler of samplers) {
    const read = (name: string) => properties(sampler, name).join()
    const request = { method: read('HTTPSampler.method'), headers, body: read('Argument.value') || null }
    const response = await fetch(url + read('HTTPSampler.path'), request)
    expect([response.ok, await response.text()]).toEqual([true, expect.stringContaining(read('0'))])
  }
})

test.runIf(JOINERY_SOAK)('JMeter runs the plan without a failure', async () => {
  const directory = temporaryDirectory()
  const { port } = await serveHere(['--store', `sqlite:${join(directory, 'store')}`])
  const [results, log] = [join(directory, 'results.csv'), join(directory, 'jmeter.log')]
  await command(JOINERY_JMETER, [
    '-n',
    '-t',
    PLAN,
    `-Jport=${port}`,
    '-Jusers=10',
    '-Jrounds=100',
    '-l',
    results,
    '-j',
    log,
  ])
  expect(readFileSync(results, 'utf8').match(/,true,/g)).toHaveLength(10 * 100 * REQUESTS)
})
