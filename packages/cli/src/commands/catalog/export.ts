/** `joinery catalog export`: writes entries into a file that `joinery catalog import` can read. */
import { extname } from 'node:path'
import { openSink, requireNew } from '../../data/archive-file.ts'
import { choice } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { tableText } from '../../records/write-table.ts'
import { hostApi, type QueryOptions } from '../../remote/host-api.ts'
import { type Entry, itemsOf } from './ask.ts'

const formats = ['jsonl', 'json', 'csv'] as const
type Format = (typeof formats)[number]

export interface ExportOptions extends QueryOptions {
  readonly file: string
  readonly type: string | undefined
  /** The output format. If undefined, it is inferred from the file extension. */
  readonly format: string | undefined
}

export async function exportEntries(
  { file, type, format, ...target }: ExportOptions,
  { stdout }: Environment,
): Promise<void> {
  const write = writers[formatOf(format, file)]
  requireNew(file)
  const items = itemsOf(hostApi(target, { mustBeCurrent: true }), { type })
  const sink = openSink({ path: file, gzip: false }, stdout)
  try {
    for await (const text of write(items)) await sink.write(Buffer.from(text))
    await sink.end()
  } catch (error) {
    await sink.discard()
    throw error
  }
}

function formatOf(format: string | undefined, file: string): Format {
  if (format !== undefined) return choice('--format', format, formats)
  const extension = extname(file.replace(/\.gz$/, '')).slice(1)
  return formats.find((known) => known === extension) ?? 'jsonl'
}

const writers: Readonly<Record<Format, (items: AsyncIterable<Entry>) => AsyncIterable<string>>> = {
  async *jsonl(items) {
    for await (const item of items) yield `${JSON.stringify(item)}\n`
  },
  async *json(items) {
    let before = '[\n'
    for await (const item of items) {
      yield before + JSON.stringify(item)
      before = ',\n'
    }
    yield before === '[\n' ? '[]\n' : '\n]\n'
  },
  async *csv(items) {
    const rows = []
    for await (const { type, id, metadata } of items) {
      rows.push({ texts: { type, id }, metadata })
    }
    yield tableText(['type', 'id'], rows)
  },
}
