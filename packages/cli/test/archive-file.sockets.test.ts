/** Backups and exports never replace or remove a file that another program has written. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openSink, type Sink } from '../src/data/archive-file.ts'
import { temporaryDirectory } from './joinery.ts'

const unused = { write: () => expect.unreachable(), drained: () => expect.unreachable() }
const sinkOf = (path: string): Sink => openSink({ path, gzip: false }, unused)

test('of two commands that write one file, the first to finish keeps it', async () => {
  const directory = temporaryDirectory()
  const path = join(directory, 'nightly.jsonl')
  const [slow, fast] = [sinkOf(path), sinkOf(path)]
  await slow.write(Buffer.from('the longer output of the slow one'))
  await fast.write(Buffer.from('fast'))
  await fast.end()
  await expect(slow.end()).rejects.toThrow('already exists')
  await slow.discard()
  expect(readFileSync(path, 'utf8')).toBe('fast')
  expect(readdirSync(directory)).toEqual(['nightly.jsonl'])
})

test('a failure removes only its own partial file', async () => {
  const directory = temporaryDirectory()
  writeFileSync(join(directory, 'nightly.jsonl.partial'), 'a download')
  const sink = sinkOf(join(directory, 'nightly.jsonl'))
  await sink.write(Buffer.from('half'))
  await sink.discard()
  expect(readdirSync(directory)).toEqual(['nightly.jsonl.partial'])
  expect(readFileSync(join(directory, 'nightly.jsonl.partial'), 'utf8')).toBe('a download')
})
