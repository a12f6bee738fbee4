import type { JsonValue } from '@joinery/core'
import { expect, test } from 'vitest'
import { codeBlocks } from '../../../scripts/vitest/guides.ts'
import { section } from '../../core/test/source-tables.ts'
import { Glitches } from '../src/fields/glitches.ts'
import { Totals } from '../src/fields/totals.ts'
import { encodeMessage, kinds, requireTls } from '../src/link/wire.ts'
import { parseMap } from '../src/map/parse-map.ts'
import { canCombine, decodePayload, deviceValueOf, encodePayload } from '../src/map/payload.ts'
import type { Rule } from '../src/map/rule.ts'
import { instruments } from '../src/metrics.ts'
import { Report } from '../src/report.ts'
import { fillTopic, matchTopic, subscriptionOf } from '../src/topics.ts'

const rule = (options: string) => parseMap(`t -> d f ${options}`)[0]!

test('accepts a BOM, CRLF, quotes and comments', () => {
  expect(parseMap('\ufeff# a 5" pipe\r\n\r\n"z/Living room"\t-> d f # why\r\n')).toMatchObject([
    { line: 3, filter: ['z', 'Living room'], path: ['f'] },
  ])
})

test.each([
  ['a -> d', 'expected TOPIC'],
  ['a => d g', 'expected one of ->'],
  ['a/#/b/# -> d g', 'only one #'],
  ['a/b# -> d g', 'topic level'],
  ['a+ -> d g', 'topic level'],
  ['"a -> d g', 'quote'],
  ['a/+ -> $2 g', 'no wildcard'],
  ['a/+ <- d g', 'must appear'],
  ['+/+ <- $1-$2 g', 'slash'],
  ['+ -> d $1', 'expected a field'],
  ['a -> d f.g', 'as in line 1'],
  ['a <-> d g type=gCounter', 'requires'],
  ['a -> d g words=a,b scale=2', 'both'],
  ['a <- d g retain=false', 'expected type='],
])('refuses %s', (line, reason) => {
  expect(() => parseMap(`t -> d f\n${line}`)).toThrow(new RegExp(`^line 2: .*${reason}`))
})

test.each([
  ['', 'ON', 'ON'],
  ['', '21.5\0', 21.5],
  ['', '', undefined],
  ['as=string', '1.10', '1.10'],
  ['as=number', ' +021.50\r\n', 21.5],
  ['scale=1000', '1.005', 1005],
  ['type=ewFlag', 'Off', false],
  ['json=a.1', '{"a":[1,2]}', 2],
  ['json=a as=number', '{"a":null}', undefined],
  ['json=constructor', '{}', undefined],
])('with "%s", decodes %j', (options, payload, value) => {
  expect(decodePayload(rule(options), Buffer.from(payload))).toEqual(value)
})

test.each([
  ['as=number', 'nan', 'number'],
  ['as=number', ' ', 'number'],
  ['json=a', '{"a":', 'JSON'],
  ['as=boolean', 'maybe', 'one of'],
  ['', '\xff', 'UTF-8'],
  ['', 'x'.repeat(262_145), 'at most'],
])('with "%s", rejects payload %#', (options, payload, reason) => {
  expect(() => decodePayload(rule(options), Buffer.from(payload, 'latin1'))).toThrow(reason)
})

const encode = (...parts: [options: string, value: JsonValue][]) =>
  encodePayload(parts.map(([options, value]) => ({ rule: rule(options), value: deviceValueOf(rule(options), value) })))

test('encodes only values of the right format', () => {
  expect(encode(['json=a.b scale=0.1', 0.3])).toBe('{"a":{"b":3}}')
  expect(() => encode(['words=ON,OFF', 'false'])).toThrow('expected a boolean')
})

test('combines members that do not overlap', () => {
  expect(encode(['json=a.b', 1], ['json=c', 'x'], ['json=a.d', 2])).toBe('{"a":{"b":1,"d":2},"c":"x"}')
  const fit = (a: string, b: string) => [canCombine(rule(a), rule(b)), canCombine(rule(b), rule(a))]
  expect(fit('json=a.b', 'json=a.c')).toEqual([true, true])
  for (const other of ['', 'json=a', 'json=a.b']) expect(fit('json=a.b', other)).toEqual([false, false])
})

test('# stands for one level or several, in any position', () => {
  const [{ filter, document }] = parseMap('+/#/set <- d/$2/$1 f') as [Rule]
  expect(matchTopic(filter, ['z', 'a', 'b', 'set'])).toEqual(['z', 'a/b'])
  for (const topic of ['z/set', 'z/a/get', '$SYS/a/set']) expect(matchTopic(filter, topic.split('/'))).toBeUndefined()
  expect(fillTopic(filter, document.match('d/a/b/z') ?? [])).toBe('z/a/b/set')
  expect(() => fillTopic(filter, ['z', 'a/+'])).toThrow('not a valid topic level')
  expect(subscriptionOf(filter)).toBe('+/#')
})

test.each([
  [[41.3, 41.4, 550, 41.5, 41.7], 41.7],
  [[41.3, 41.4, 0, 0, 41.5, 41.7], 41.7],
  [[40, 3, 41, 900, 42], 42],
  [[40, 41, 0, 2, 41], 82],
  [[1, 4, 1, 2], 6],
  [[100, 0, 99.9, 100.1], 100.1],
  [[100, 0, 0.001, 0.002, 100.1], 100.1],
  [[100, 300, 100.1, 100.2], 100.2],
  [[100, 0, 5, 40, 101], 201],
])('the totals %j add up to %d, wherever batches end', (values, sum) => {
  for (let ends = 0; ends < 2 ** values.length; ends += 1) {
    const glitches = new Glitches()
    let [counted, last] = [0, 0]
    let batch: Totals | undefined
    for (const [i, value] of values.entries()) {
      if (batch === undefined) batch = new Totals(value, false)
      else batch.add(value, false)
      const step = glitches.observe('d', 'f', value)
      if (step.kind === 'glitch') batch.excess += step.excess
      if (i + 1 < values.length && (ends >> i) % 2 === 0) continue
      const { growth, total } = batch.since(last)
      ;[counted, last, batch] = [counted + growth, total, undefined]
    }
    expect(counted).toBeCloseTo(sum)
  }
})

test('totals give the same sum wherever a batch ends', () => {
  const values = [100, 101, 100, 101, 110, 2, 2, 9, 0, 4]
  for (let cut = 1; cut < values.length; cut += 1) {
    const [first, second] = [values.slice(0, cut), values.slice(cut)].map((batch) => {
      const totals = new Totals(batch[0]!, false)
      for (const value of batch.slice(1)) totals.add(value, false)
      return totals
    })
    const { growth, total } = first!.since(0)
    expect(growth + second!.since(total).growth).toBe(123)
  }
  expect(new Totals(3, true).since(100)).toEqual({ growth: 0, total: 100, ceiling: 0 })
  const { ceiling } = new Totals(5, false).since(200)
  expect([200, 201].map((total) => new Totals(total, true).since(5, ceiling).growth)).toEqual([0, 196])
})

test('a retained total counts behind a waiting live one, unless it may precede a reset', () => {
  const totals = new Totals(10, false)
  totals.add(30, true)
  expect(totals.since(8)).toEqual({ growth: 22, total: 30, ceiling: 0 })
  expect(totals.since(30)).toEqual({ growth: 10, total: 10, ceiling: 30 })
  totals.add(1, false)
  expect(totals.since(8).total).toBe(1)
})

test('a flood of failures is counted in full and logged in part', () => {
  const lines: object[] = []
  const report = new Report({ info() {}, warn: (fields) => lines.push(fields) })
  for (let topic = 0; topic < 1000; topic += 1) report.fail('rejected', 'bad', { topic })
  expect([report.counts.rejected, lines.length]).toEqual([1000, 101])
})

test('links need TLS unless the broker is local', () => {
  expect(() => requireTls({ protocol: 'ws', host: 'broker.invalid' })).toThrow('TLS')
  requireTls({ protocol: 'wss', host: 'broker.invalid' })
})

test('the example of the protocol page is correct', () => {
  const bytes = encodeMessage({ kind: kinds.last, link: 1n, session: 2, number: 3, data: Uint8Array.of(0xca, 0xfe) })
  expect(Buffer.from(bytes).toString('hex')).toBe(codeBlocks('docs/protocol/mqtt.md', 'text')[0]?.replace(/\s/g, ''))
})

test('docs/reference/metrics.md lists all metrics (JOINERY_UPDATE_DOCS=1 updates it)', () => {
  const rows = instruments.map(({ name, type, help }) => `| \`${name}\` | ${type} |  | ${help} |`)
  const lines = ['| Metric | Type | Labels | Meaning |', '|---|---|---|---|', ...rows]
  const { found, expected } = section('reference/metrics.md', 'packages/mqtt/src/metrics.ts', lines)
  expect(found).toBe(expected)
})

test.each([
  ['89014103211118510720', '89014103211118510720'],
  [
    '["\\" 89014103211118510720", -9007199254740993, 0.50000000000000000]',
    ['" 89014103211118510720', '-9007199254740993', 0.5],
  ],
])('keeps all digits of the integers in %s', (payload, value) => {
  expect(decodePayload(parseMap('m -> d f')[0]!, Buffer.from(payload))).toEqual(value)
})
