/** Generates requests that ask a server for much: large, very deep, or amplifying. All fit into a request body. */
import type { SeededRandom } from '@joinery/testing'

export interface Request {
  readonly method: string
  /** Below `/v1/`. `DOC` stands for the document of the scenario. */
  readonly path: string
  readonly body?: string
  readonly type?: string
}

/** Returns the requests of a scenario. `size` maps the largest count that fits into a body to the count to use. */
export type Scenario = (size: (max: number) => number, random: SeededRandom) => readonly Request[]

const times = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i))
const joined = (count: number, make: (i: number) => string): string => times(count, make).join('')
const nested = (open: string, inner: string, close: string, depth: number): string =>
  open.repeat(depth) + inner + close.repeat(depth)

const post = (type: string, ops: readonly object[], since?: number): Request => ({
  method: 'POST',
  path: 'DOC/ops?snapshot=false',
  body: JSON.stringify({ type, ops, since }),
})
const put = (type: string, value: unknown): Request => ({
  method: 'PUT',
  path: 'DOC',
  body: JSON.stringify({ type, value }),
})
const get = (path: string, query: Record<string, string> = {}): Request => ({
  method: 'GET',
  path: `${path}?${new URLSearchParams(query)}`,
})

/** The server has other code for each. */
const WAYS = ['directly', 'against an earlier version', 'among typed values'] as const

interface Manner {
  readonly way: (typeof WAYS)[number]
  readonly random: SeededRandom
}

type PatchScenario = (size: Parameters<Scenario>[0], manner: Manner) => readonly Request[]

function inEachWay(patches: Record<string, PatchScenario>): Record<string, Scenario> {
  const variants = Object.entries(patches).flatMap(([name, patch]) =>
    WAYS.map((way): [string, Scenario] => [`${name}, ${way}`, (size, random) => patch(size, { way, random })]),
  )
  return Object.fromEntries(variants)
}

/** Applies a patch to a map that has `start`. */
function patching({ way, random }: Manner, start: object, patch: readonly object[]): Request[] {
  const counter = {
    type: 'update',
    key: 'a',
    of: 'ormap',
    op: { type: 'update', key: 'n', of: 'pncounter', op: { type: 'increment' } },
  }
  return [
    post('ormap', [{ type: 'merge', value: { a: {}, ...start } }]),
    post('ormap', [way === 'among typed values' ? counter : { type: 'set', key: 'other', value: 1 }]),
    post(
      'ormap',
      [{ type: 'patch', patch, strict: random.below(2) === 0 }],
      way === 'against an earlier version' ? 1 : undefined,
    ),
  ]
}

const patches: Record<string, Scenario> = {
  ...inEachWay({
    'copies that double a value': (size, manner) =>
      patching(
        manner,
        { a: { text: 'x'.repeat(size(1000)) } },
        times(size(40), (i) => ({ op: 'copy', from: '/a', path: `/a/v${i}` })),
      ),
    'copies of a long string': (size, manner) =>
      patching(
        manner,
        { a: { text: 'x'.repeat(500_000) } },
        times(size(30_000), (i) => ({ op: 'copy', from: '/a/text', path: `/a/${i}` })),
      ),
    'moves of a large object': (size, manner) =>
      patching(
        manner,
        { a: { 0: Object.fromEntries(times(2000, (i) => [i, { i }])) } },
        times(size(30_000), (i) => ({ op: 'move', from: `/a/${i}`, path: `/a/${i + 1}` })),
      ),
    'insertions into a long array': (size, manner) =>
      patching(
        manner,
        { a: { list: times(20_000, (i) => i) } },
        times(size(35_000), (i) => ({ op: 'add', path: `/a/list/${i % 999}`, value: i })),
      ),
    'moves within an array': (size, manner) =>
      patching(
        manner,
        { a: { list: times(2000, (i) => ({ i })) } },
        times(size(30_000), (i) => ({ op: 'move', from: '/a/list/0', path: `/a/list/${i % 1999}` })),
      ),
    'many tests': (size, manner) =>
      patching(
        manner,
        { a: { n1: 1 } },
        times(size(45_000), () => ({ op: 'test', path: '/a/n1', value: 1 })),
      ),
    'many new members': (size, manner) =>
      patching(
        manner,
        {},
        times(size(40_000), (i) => ({ op: 'add', path: `/a/${i}`, value: {} })),
      ),
    'a value with many containers': (size, manner) =>
      patching(manner, {}, [{ op: 'add', path: '/a/b', value: times(size(300_000), () => [[]]) }]),
  }),
  'a merge with many members': (size) => [
    post('ormap', [{ type: 'merge', value: Object.fromEntries(times(size(150_000), (i) => [i, {}])) }]),
  ],
  'a whole list': (size, random) => {
    const element = [0, {}, [], 'a'][random.below(4)]
    const count = size(450_000)
    return [
      put(
        'rga',
        times(count, () => element),
      ),
      put(
        'rga',
        times(count >> 1, (i) => i),
      ),
    ]
  },
  'a whole map': (size) => [put('ormap', Object.fromEntries(times(size(150_000), (i) => [i, 1])))],
  'a whole set': (size) => [
    put(
      'orset',
      times(size(250_000), (i) => i),
    ),
  ],
  'a whole text': (size, random) =>
    times(2, () =>
      put(
        'text',
        joined(size(300_000), () => `${random.below(9999)} `),
      ),
    ),
}

const pointers: Record<string, Scenario> = {
  ...inEachWay({
    'a deep pointer': (size, manner) => {
      const path = (['/a', '/0', '/-', '/~1'][manner.random.below(4)] as string).repeat(size(300_000))
      return patching(manner, {}, [
        { op: ['add', 'remove', 'test', 'copy'][manner.random.below(4)], path, from: path, value: 1 },
      ])
    },
    'a long segment': (size, manner) =>
      patching(manner, {}, [{ op: 'add', path: `/a/${'~0'.repeat(size(900_000))}`, value: 1 }]),
    'many deep pointers': (size, manner) =>
      patching(
        manner,
        {},
        times(size(18_000), (i) => ({ op: 'add', path: `${'/a'.repeat(28)}/${i}`, value: 1 })),
      ),
  }),
  'a deep path': (size) => [post('doc', [{ path: times(size(400_000), () => 'a'), of: 'lww', set: 1 }])],
}

/** Writes rich text, reads it in both formats, and replaces it with a part of itself. */
function writing(format: 'html' | 'markdown', text: string): Request[] {
  const set = (content: string) => post('doc', [{ path: ['body'], of: 'richtext', type: 'set', [format]: content }])
  const reads = ['html', 'markdown'].map((as) => get('DOC/richtext', { path: 'body', format: as }))
  return [set(text), ...reads, set(text.slice(text.length >> 2))]
}

const each = (format: 'html' | 'markdown', texts: Record<string, (...args: Parameters<Scenario>) => string>) =>
  Object.fromEntries(
    Object.entries(texts).map(([name, text]): [string, Scenario] => [
      name,
      (...args) => writing(format, text(...args)),
    ]),
  )

function soup(parts: readonly string[], count: number, random: SeededRandom): string {
  const some = times(2 + random.below(5), () => parts[random.below(parts.length)] as string)
  return joined(count, () => some[random.below(some.length)] as string)
}

const TAGS = 'p b i a ul ol li table tr td h1 pre code blockquote div form select template nobr svg'.split(' ')

const html = each('html', {
  'unclosed formatting': (size) => joined(size(40_000), (i) => `<p><font color="#${i}">A line`),
  'reopened formatting': (size) => `<p>${joined(400, (i) => `<b id=${i}>`)}${'<p>x'.repeat(size(400_000))}`,
  'deep elements': (size, random) => `<${TAGS[random.below(TAGS.length)]}>`.repeat(size(150_000)),
  'misnested elements': (size) => '<b><div><i>x</b>'.repeat(size(100_000)),
  'stray end tags': (size) => `${'<span>'.repeat(400)}${'</x>'.repeat(size(450_000))}`,
  'many attributes': (size) => `<p ${joined(size(200_000), (i) => `a${i} `)}>x`,
  'many paragraphs': (size) => joined(size(100_000), (i) => `<p>Line ${i}`),
  'many breaks and marks': (size) => joined(size(80_000), (i) => `<b>${i}</b> x<br>`),
  'a long link around many blocks': (size) =>
    `<a href="https://example.org/${'x'.repeat(500_000)}">${'<p>x'.repeat(size(300_000))}`,
  'a ragged table': (size) => `<table><tr>${'<td>x'.repeat(size(20_000))}${'<tr><td>x'.repeat(size(20_000))}`,
  'merged cells': (size) => `<table>${'<tr><td rowspan=60000 colspan=1000>x'.repeat(size(40_000))}`,
  'content outside cells': (size) => `<table>${'x<br>'.repeat(size(350_000))}`,
  'deep lists': (size) => `${'<ul><li>'.repeat(200)}${'<li>x'.repeat(size(300_000))}`,
  'tag soup': (size, random) =>
    soup(['x', ' ', ...TAGS.flatMap((tag) => [`<${tag}>`, `</${tag}>`])], size(130_000), random),
})

const markdown = each('markdown', {
  'a padded table': (size) => {
    const columns = size(1000)
    return `${'|a'.repeat(columns)}\n${'|-'.repeat(columns)}\n${'|x\n'.repeat(size(5000))}`
  },
  'deep quotes and lists': (size, random) =>
    `${(['>', '- ', '1. '][random.below(3)] as string).repeat(size(500_000))}x`,
  'many items in deep quotes': (size) => `${'>'.repeat(90)}x\n${'y\n'.repeat(size(600_000))}`,
  'unclosed delimiters': (size, random) =>
    (['[', '*a ', '![', '`a``', '[a](', '<', '~~a', '&'][random.below(8)] as string).repeat(size(450_000)),
  'deep emphasis': (size) => nested('*a ', 'x', ' a*', size(300_000)),
  'references to a long link': (size) =>
    `[a]: https://example.org/${'x'.repeat(500_000)}\n\n${'[a] '.repeat(size(300_000))}`,
  'one long paragraph': (size) =>
    joined(size(35_000), (i) => `${i} **build** see [report](https://example.org/${i})\n`),
  'one long line': (size, random) => joined(size(350_000), () => `${random.below(9999)} `),
  'many similar items': (size, random) => joined(size(150_000), () => `- item ${random.below(50)}\n`),
  'many empty lines': (size) => `a${'\n'.repeat(size(900_000))}b`,
  'character soup': (size, random) =>
    soup([...'*_[]()`>|-#!~\\ x', '\n', '\n\n', '- ', '|-|\n'], size(300_000), random),
})

/** Node.js accepts 16 kB of request line and headers. */
function asking(random: SeededRandom, query: Record<string, string>): Request[] {
  const stored = put('doc', { title: { type: 'lww', value: 'a'.repeat(1000) } })
  return [
    stored,
    random.below(2) === 0
      ? get('lists', { fields: 'title', ...query })
      : get('search', { q: 'a', fields: 'title', ...query }),
  ]
}

const queries: Record<string, Scenario> = {
  'deep conditions': (size, random) => asking(random, { where: nested('{"not":', '{}', '}', size(600)) }),
  'deep arrays': (size, random) => asking(random, { where: nested('[', '', ']', size(2500)) }),
  'deep parentheses': (size, random) => asking(random, { where: nested('(', 'a', ')', size(2500)) }),
  'many alternatives': (size, random) =>
    asking(random, { where: JSON.stringify({ title: times(size(1800), (i) => i) }) }),
  'many words': (size) => [get('search', { q: joined(size(2500), (i) => `a${i} `) })],
  'many fields': (size, random) => asking(random, { fields: times(size(1800), (i) => `f${i}`).join() }),
  'a deep field': (size, random) => asking(random, { fields: `title${'.a'.repeat(size(7000))}` }),
}

/** Registers constraints for the document, and writes a value that they check. */
function constraining(constraints: string, value: unknown, copies = 1): Request[] {
  const schema = (i: number) => `{"prefix":"PREFIX${i || ''}","types":{"v":"lww"},"constraints":${constraints}}`
  const body = `{"schemas":[${times(copies, schema)}]}`
  return [
    { method: 'PUT', path: copies > 1 ? 'schemas?dryRun=true' : 'schemas', body },
    post('doc', [{ path: ['v'], of: 'lww', set: value }]),
  ]
}

const ofValue = (schema: object, $defs: object = {}): string => JSON.stringify({ properties: { v: schema }, $defs })

const schemas: Record<string, Scenario> = {
  'deep subschemas': (size) => constraining(nested('{"not":', '{}', '}', size(5000)), 1),
  'deep types': (size) => [
    {
      method: 'PUT',
      path: 'schemas',
      body: `{"schemas":[{"prefix":"PREFIX","types":${nested('{"a":', '"lww"', '}', size(5000))}}]}`,
    },
  ],
  'references that double the work': (size) => {
    const count = size(200)
    const twice = (i: number) =>
      i < count - 1 ? { allOf: times(2, () => ({ $ref: `#/$defs/d${i + 1}` })) } : { type: 'string' }
    return constraining(
      ofValue({ $ref: '#/$defs/d0' }, Object.fromEntries(times(count, (i) => [`d${i}`, twice(i)]))),
      1,
    )
  },
  'a reference to itself': () => constraining(ofValue({ $ref: '#/properties/v' }), 1),
  'many alternatives': (size, random) =>
    constraining(
      ofValue({ [['anyOf', 'oneOf', 'allOf'][random.below(3)] as string]: times(size(4000), (i) => ({ const: i })) }),
      -1,
    ),
  'many properties': (size) =>
    constraining(
      ofValue({
        properties: Object.fromEntries(times(size(2500), (i) => [i, { minimum: 1 }])),
        unevaluatedProperties: false,
      }),
      {},
    ),
  'many schemas': (size) =>
    constraining(ofValue({ properties: Object.fromEntries(times(800, (i) => [i, { minimum: 1 }])) }), {}, size(100)),
  'repeating patterns': (size) =>
    constraining(ofValue({ pattern: `^(a{1,${size(100)}}){1,${size(100)}}$` }), `${'a'.repeat(size(500_000))}b`),
  'many patterns': (size) =>
    constraining(ofValue({ allOf: times(size(2000), (i) => ({ pattern: `\\p{L}{900}${i}` })) }), 'a'),
  'many violations': (size) =>
    constraining(
      ofValue({ items: { required: times(200, String) } }),
      times(size(300_000), () => ({})),
    ),
  'unique items': (size) =>
    constraining(
      ofValue({ uniqueItems: true }),
      times(size(100_000), (i) => [i]),
    ),
}

const importing = (format: string, type: string, body: string): Request[] => [
  { method: 'POST', path: `DOC/${format}?field=data`, type, body },
]

const files: Record<string, Scenario> = {
  'deep JSON-LD': (size) => importing('jsonld', 'application/ld+json', nested('{"urn:p":', '1', '}', size(150_000))),
  'many JSON-LD nodes': (size) =>
    importing('jsonld', 'application/ld+json', JSON.stringify(times(size(100_000), (i) => ({ 'urn:p': i })))),
  'deep GeoJSON': (size) =>
    importing(
      'geojson',
      'application/geo+json',
      nested('{"type":"GeometryCollection","geometries":[', '', ']}', size(40_000)),
    ),
  'many GeoJSON features': (size) => {
    const features = times(size(20_000), (i) => ({
      type: 'Feature',
      properties: { i },
      geometry: { type: 'Point', coordinates: [1, 2] },
    }))
    return importing('geojson', 'application/geo+json', JSON.stringify({ type: 'FeatureCollection', features }))
  },
}

export const scenarios: Readonly<Record<string, Readonly<Record<string, Scenario>>>> = {
  patches,
  pointers,
  html,
  markdown,
  queries,
  schemas,
  files,
}
