/**
 * Files of records as saved by editors, shells and spreadsheets: they have the same records, or an error with line and
 * cause.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { UsageError } from '../src/failures/failure.ts'
import type { RecordShape } from '../src/records/record.ts'
import { readRecords } from '../src/records/record-file.ts'
import { tableText } from '../src/records/write-table.ts'
import { temporaryDirectory } from './joinery.ts'

const machines: RecordShape = {
  key: 'id',
  example: '{"id":"vm-1"}',
  table: { numbers: ['cpuCores', 'diskGb'], texts: ['status'], othersAreMetadata: false, areCellsExact: false },
}
const values: RecordShape = {
  key: 'key',
  example: '{"key":"a","value":"1"}',
  table: { numbers: [], texts: ['value'], othersAreMetadata: false, areCellsExact: true },
}

async function read(content: string | Uint8Array, shape = machines): Promise<unknown[]> {
  const path = join(temporaryDirectory(), 'file')
  writeFileSync(path, content)
  const records = await readRecords(path, shape)
  const all = Array.from(records, ({ fields }) => fields)
  expect(
    Array.from(records, ({ fields }) => fields),
    'they can be read again',
  ).toEqual(all)
  return all
}

async function refusal(content: string | Uint8Array, shape = machines): Promise<string> {
  const error = await read(content, shape).then(
    () => undefined,
    (reason: unknown) => reason,
  )
  expect(error).toBeInstanceOf(UsageError)
  return (error as UsageError).message
}

const inventory = [
  { id: 'web-1', status: 'running', cpuCores: 4, diskGb: 1.5, metadata: { owner: 'Müller, "Söhne"', zip: '007' } },
  { id: 'web-2', status: 'a\nb', metadata: { zip: '1' } },
  { id: '3', cpuCores: 0 },
]

const lines = inventory.map((each) => `${JSON.stringify(each)}\n`)
const table = [
  'id,status,cpuCores,diskGb,metadata.owner,metadata.zip',
  'web-1,running,4,1.5,"Müller, ""Söhne""",007',
  'web-2,"a\nb",,,,1',
  '3,,0,,,',
  '',
].join('\n')

const forms: Readonly<Record<string, string>> = {
  'JSON Lines': lines.join(''),
  'JSON Lines without an end': lines.join('').trimEnd(),
  'blank lines': `\n${lines.join('\n \n')}\n\n`,
  'a JSON array': JSON.stringify(inventory),
  'a pretty-printed array': JSON.stringify(inventory, undefined, 2),
  'pretty-printed objects': inventory.map((each) => JSON.stringify(each, undefined, 2)).join('\n'),
  CSV: table,
  'CSV by semicolons': `${table.replaceAll(/,(?! )/g, ';').replace('1.5', '1,5')}`,
  'CSV by tabs': table.replaceAll(/,(?! )/g, '\t'),
  'CSV with a title': `Inventory of "today"\n\n${table}`,
  'CSV with the separator named': `sep=,\n${table}`,
  'CSV with empty rows and columns': table.replaceAll(/(?<!a)\n/g, ',,\n').replace('3,,0', ',,,,,,,\n3,,0'),
  'CSV with spaces':
    'ID , Status,cpucores ,diskGb,metadata.owner,metadata.zip\n web-1, running, 4,1.5 ,"Müller, ""Söhne""", 007\n'.concat(
      'web-2,"a\nb",,,,1\n3,,0,,,',
    ),
}

describe('reads the same records from', () => {
  const encodings: Readonly<Record<string, (text: string) => Uint8Array>> = {
    'UTF-8': (text) => Buffer.from(text),
    'a byte order mark': (text) => Buffer.from(`\ufeff${text}`),
    CRLF: (text) => Buffer.from(text.replaceAll(/(?<!a)\n/g, '\r\n')),
    CR: (text) => Buffer.from(text.replaceAll(/(?<!a)\n/g, '\r')),
    'UTF-16 as PowerShell writes it': (text) => Buffer.from(`\ufeff${text.replaceAll(/(?<!a)\n/g, '\r\n')}`, 'utf16le'),
    gzip: (text) => gzipSync(text),
  }
  test.each(Object.keys(forms))('%s', async (form) => {
    for (const [name, encode] of Object.entries(encodings)) {
      expect(await read(encode(forms[form] as string)), name).toEqual(inventory)
    }
  })
})

describe('an error has line and cause for', () => {
  const csv = 'id,cpuCores,diskGb,status\n'
  test.each<[string, string | Uint8Array, RegExp]>([
    ['Latin-1', Buffer.from('{"id":"a"}\n{"id":"b","status":"läuft"}\n', 'latin1'), /is not UTF-8 .*Windows-1252/],
    ['a line that is no JSON', '{"id":"a"}\n\n{"id":"b" "c":1}\n', /^line 3: .*comma.*column 11/i],
    ['an array that is cut', '[{"id":"a"},\n{"id":"b"', /^line 2: /],
    ['a pretty object that is cut', '{\n"id":"a"}\n{\n"id":\n', /^line [45]: /],
    ['a bracket too many', '{\n"id":"a"}\n}', /^line 3: /],
    ['something behind the last', '{\n"id":"a"}\nend', /^line 3: /],
    ['a record that is no object', '[{"id":"a"},\n3]', /^line 2: 3 is not a JSON object/],
    ['no id', '{"id":"a"}\n{"name":"b"}', /^line 2: "id" is missing/],
    ['an id that is a number', '{"id":1}', /^line 1: "id" must be a string/],
    ['an answer of the API', '{"vms":[{"id":"a"}]}', /"vms" contains the records/],
    [
      'a long number',
      '[\n{"id":"a",\n"metadata":{"guid":11436577327154390729}}]',
      /^line 3: .*guid: 11436577327154390729 is too/,
    ],
    ['a misspelt column', 'id,cpuCore\na,4\n', /^line 1: column 2 has the unknown name "cpuCore"/],
    ['a column twice', 'id,status,Status\na,b,c\n', /^line 1: there are two columns named "Status"/],
    ['a word for a number', `${csv}a,4,1,x\nb,four,1,x\n`, /^line 3: column "cpuCores": "four" is not a number/],
    ['a long number in a table', `${csv}a,11436577327154390729,1,x\n`, /^line 2: .*too large/],
    ['a number of two meanings', `${csv.replaceAll(',', ';')}a;4;1.234;x\n`, /^line 2: .*1234 or 1.234/],
    ['a comma of two meanings', `${csv}a,4,"1,234",x\n`, /^line 2: .*"1,234" is not a number/],
    ['a number that a spreadsheet shortened', `${csv}a,4,1,1.14366E+19\n`, /^line 2: .*a spreadsheet has rounded/],
    ['a separator without quotes', `${csv}\na,4,1,x,y\n`, /^line 3: cell 5 is in a column without a name/],
    ['a row that broke', `${csv}a,4,1,x\nb,4\n`, /^line 3: the row has 2 cells/],
    ['a row without an id', `${csv}a,4,1,x\n,4,1,x\n`, /^line 3: "id" is missing/],
    ['a sum below', `${csv}a,4,1,x\nTotal,4,1,\n`, /^line 3: .*the sum/],
    ['a number without its last digits', `${csv}a,6.55E+04,1,x\n`, /^line 2: .*a spreadsheet has rounded/],
    ['a shortened number as JSON', 'id,metadata.size:json\na,1.07374E+11\n', /^line 2: .*a spreadsheet has rounded/],
    ['a JSON number of two meanings', 'id;metadata.size:json\na;1.700\n', /^line 2: .*1700 or 1.7/],
    ['a long number with underscores', `${csv}a,11_436_577_327_154_390_729,1,x\n`, /^line 2: .*too large/],
    ['a second header', `${csv}a,4,1,x\n\ufeff${csv}b,4,1,x\n`, /^line 3: .*another header/],
    ['a header in another order', 'id,status\na,x\nStatus,ID\n', /^line 3: .*another header/],
    ['a header with other columns', 'id,status\na,x\nid:json,metadata.b\n', /^line 3: .*another header/],
    ['a second header of one column', 'id\na\nid\n', /^line 3: .*another header/],
    ['the line of a Markdown table', '| id | status |\n|:--|---:|\n| a | x |\n', /^line 2: .*a line between rows/],
    ['a deep value', `[{"id":"a","n":12345678901234567891,"v":${'['.repeat(1e5)}${']'.repeat(1e5)}}]`, /too deeply/],
    ['a quotation that does not end', `${csv}a,4,1,x\nb,4,1,"x\n`, /^line 3: a quotation mark/],
    ['a table without the column', 'name,status\na,b\n', /no table|neither JSON nor a table/],
    ['a workbook', Buffer.from('504b030414000600', 'hex'), /a workbook/],
    ['a packed file that is cut', gzipSync('{"id":"a"}').subarray(0, 20), /a damaged gzip file/],
  ])('%s', async (_, content, message) => {
    expect(await refusal(content)).toMatch(message)
  })
})

test('does not change values, whatever they look like', async () => {
  const exact = [
    { key: 'a', value: ' 007 ' },
    { key: 'b', value: '1.5E+10' },
    { key: 'c', value: '' },
    { key: 'd', value: "'=1+1" },
  ]
  const written = `key,value\n${exact.map(({ key, value }) => `${key},${value}\n`).join('')}`
  expect(await read(written, values)).toEqual(exact)
  expect(await read('key,value:json\na,null\nb,"""x"""\n', values)).toEqual([
    { key: 'a', value: null },
    { key: 'b', value: 'x' },
  ])
})

test('an empty file has no records', async () => {
  expect([await read(''), await read('\ufeff\r\n'), await read('[]'), await read('id,status\n')]).toEqual([
    [],
    [],
    [],
    [],
  ])
})

describe('a written table', () => {
  const entries: RecordShape = {
    key: 'id',
    example: '{"id":"a"}',
    table: { numbers: [], texts: ['type'], othersAreMetadata: true, areCellsExact: false },
  }

  test('has no cells that a spreadsheet would change', () => {
    const metadata = {
      zip: '007',
      formula: '=1+1',
      guid: '11436577327154390729',
      day: '2026-01-02',
      gene: 'SEPT2',
      size: 7,
    }
    const row = {
      texts: { id: 'vm-1' },
      metadata: { ...metadata, name: 'Größe', at: '2026-01-02T10:00:00Z', port: '80' },
    }
    expect(tableText(['id'], [row])).toBe(
      '\ufeffid,metadata.at:json,metadata.day:json,metadata.formula:json,metadata.gene:json,metadata.guid:json,metadata.name,metadata.port:text,metadata.size:json,metadata.zip:json\r\n' +
        'vm-1,"""2026-01-02T10:00:00Z""","""2026-01-02""","""=1+1""","""SEPT2""","""11436577327154390729""",Größe,80,7,"""007"""\r\n',
    )
  })

  test('quote every text that a spreadsheet reads as a number, a time, a truth value or an error', () => {
    const isQuoted = (text: string): boolean => tableText([], [{ texts: {}, metadata: { a: text } }]).includes('a:json')
    const numbers = ['1E+5', '1.5e3', '2e-3', '123456789012', '1.5', 'R$ 5', '5 EUR', 'WAHR', '#N/A', '#DIV/0!']
    const times = ['12:30 PM', '9am', '1 a', '2026-01-02T10:00:00', '2 Jan 2026 3:00 PM', 'Monday, March 2nd', '1. Okt']
    expect([...numbers, ...times].filter((text) => !isQuoted(text))).toEqual([])
    expect(['t3', 'e2e', 'web-1', '4 GB', '1.2.3-beta', '#ff0000', 'Monday', '8080'].filter(isQuoted)).toEqual([])
  })

  test('has no formula, even if it is split at semicolons, tabs or line breaks', async () => {
    const metadata = { a: 'base;=1+1', b: ['x; @SUM(1)'], c: 'x\t+1', d: 'x\n-1+1', 'e;=1+1': 'x', '"f"': 'x;y' }
    const written = tableText(['id'], [{ texts: { id: 'id' }, metadata }])
    expect(written.split(/[;\t\n]/).filter((cell) => /^[ "]*[-+=@]/.test(cell))).toEqual([])
    expect(await read(written, entries)).toEqual([{ id: 'id', metadata }])
  })

  test.each([
    [99_999_999_999, '99999999999'],
    [-107_374_182_400, '-107_374_182_400'],
    [48.137_154_321_9, '48.1_371_543_219'],
    [1e21, '1_e+21'],
    [1.5e-7, '1.5_e-7'],
  ])('has %d as %s, which a spreadsheet does not round', async (size, cell) => {
    const written = tableText(['id'], [{ texts: { id: 'a' }, metadata: { size } }])
    expect(written).toContain(`a,${cell}\r\n`)
    for (const separator of ',;') {
      expect(await read(written.replaceAll(',', separator), entries)).toEqual([{ id: 'a', metadata: { size } }])
    }
  })

  test('can be read again with the same values', async () => {
    const text = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 12 })
    const row = fc.record({
      id: text,
      metadata: fc.dictionary(text, fc.oneof(text, fc.jsonValue({ maxDepth: 1 })), { maxKeys: 4 }),
    })
    await fc.assert(
      fc.property(fc.uniqueArray(row, { selector: ({ id }) => id, minLength: 1, maxLength: 5 }), async (rows) => {
        const written = tableText(
          ['type', 'id'],
          rows.map(({ id, metadata }) => ({ texts: { type: 'images', id }, metadata: metadata as never })),
        )
        const expected = rows.map(({ id, metadata }) => ({
          type: 'images',
          id,
          ...(Object.keys(metadata).length > 0 && { metadata }),
        }))
        expect(await read(written, entries)).toEqual(JSON.parse(JSON.stringify(expected)))
      }),
    )
  })
})

test('reads the prefix and the suffix of a column in any case, and keeps the case of the field', async () => {
  const metadata = { Owner: 'shop', rack: 12 }
  expect(await read('ID,METADATA.Owner,Metadata.rack:JSON\na,shop,12\n')).toEqual([{ id: 'a', metadata }])
})

test('reads numbers in the formats of spreadsheets', async () => {
  const numbers = { '8.192E+03': 8192, '4.05e1': 40.5, '007': 7, '+4': 4, '1.50': 1.5, '-2': -2 }
  for (const [cell, cpuCores] of Object.entries(numbers)) {
    expect(await read(`id,cpuCores\na,${cell}\n`), cell).toEqual([{ id: 'a', cpuCores }])
    expect(await read(`id;cpuCores\na;${cell.replace('.', ',')}\n`), cell).toEqual([{ id: 'a', cpuCores }])
  }
})

const entries = { ...machines, table: { ...machines.table, othersAreMetadata: true } }

test.each([
  ['id,size,name\n1,8,x\n2,,7\n3,-1.5,y\n', [{ size: 8, name: 'x' }, { name: '7' }, { size: -1.5, name: 'y' }]],
  ['id;metadata.size\n1;1,5\n', [{ size: 1.5 }]],
  ['id,v:text,w:json\n1,22.10,1.50\n', [{ v: '22.10', w: 1.5 }]],
  ['id,zip,phone,serial\n1,007,+41,9007199254740993\n', [{ zip: '007', phone: '+41', serial: '9007199254740993' }]],
])('reads the columns of %j that have only quantities as numbers', async (content, all) => {
  expect(await read(content, entries)).toEqual(all.map((metadata, i) => ({ id: `${i + 1}`, metadata })))
})

test('refuses to guess whether 22.10 is a number', async () => {
  expect(await refusal('id,version\na,22.04\nb,22.10\n', entries)).toMatch(/^line 3: .*":json" or ":text"/)
})

test('writes digits that are text so that they are read as text', async () => {
  const metadata = { zip: '8001', size: 8, 'a:text': 'x' }
  expect(await read(tableText(['id'], [{ texts: { id: 'a' }, metadata }]), entries)).toEqual([{ id: 'a', metadata }])
})

test('reads numbers and truth values in a JSON column as a spreadsheet saves them', async () => {
  const records = await read('id;metadata.v:json\na;42,5\nb;TRUE\nc;False\nd;8,192E+03\ne;[1.700]\nf;1e6\ng;1.5e+21\n')
  expect(records).toMatchObject([42.5, true, false, 8192, [1.7], 1e6, 1.5e21].map((v) => ({ metadata: { v } })))
})

test('a record may be named like a column', async () => {
  expect(await read('key,value\nkey,1\nvalue,2\n', values)).toMatchObject([{ key: 'key' }, { key: 'value' }])
})

test('reads an array with a string of ten million escapes', async () => {
  const path = join(temporaryDirectory(), 'file')
  const status = '\n"'.repeat(5_000_000)
  writeFileSync(path, JSON.stringify([{ id: 'a\\', status }, { id: 'b' }]))
  const records = Array.from(await readRecords(path, machines), ({ fields }) => [fields.id, fields.status === status])
  expect(records).toEqual([
    ['a\\', true],
    ['b', false],
  ])
})
