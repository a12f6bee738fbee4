// Release test: random histories take long.
/** In random concurrent histories of every type, each hash that a public member returns counts as a reference. */
import { Doc, type JsonValue } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, test } from 'vitest'
import * as core from '../../../core/src/index.ts'
import { suggest } from '../../../core/src/suggestions.ts'
import { testActor } from '../../../core/test/fuzz/actors.ts'
import { documentOf, listed, type Subject, subjects } from '../../../core/test/members/subjects.ts'
import { hashRuns, referringText } from '../../src/features/files/referrer.ts'
import { type Random, seeded, seeds } from './file-model.ts'
import { hashOf } from './file-server.ts'

type Handle = Record<string, unknown>

const KEYS: JsonValue[] = ['a', 'c', 0, 1, [], ['a'], ['b'], ['a', 'hash']]
const WRITERS = /^(set|add|push|insert|append|create|embed|mark|move|delete|remove|connect|setLww|setBlocks)$/
const READERS =
  /^(toJSON|toString|values?|keys|entries|get|byId|at|writes|contested|conflicts|deleted|hidden|edges|blocks)$/

const membersOf = ({ section }: Subject, names: RegExp): string[] =>
  ['toJSON', ...(listed.get(section) ?? [])].flatMap((name) => (name && names.test(name) ? name : []))

/** Undefined if the member does not take such arguments. */
function attempt(call: () => unknown): unknown {
  try {
    return call()
  } catch {
    // Arguments are drawn without regard to the type, so most calls are refused.
    return undefined
  }
}

function use(handle: Handle, name: string, args: unknown[]): unknown {
  const member = handle[name]
  return typeof member === 'function' ? member.apply(handle, args) : member
}

function argumentsWith(hash: string, random: Random): unknown[] {
  const key = KEYS[random(KEYS.length)]
  const value = [hash, { hash }, { title: hash }, { type: 'image', attrs: { hash } }][random(4)]
  return [[key], [value], [key, value], [key, value], [0, 1, 'link', value], [value, { id: 'e' }]][random(6)]!
}

function readAll(subject: Subject, handle: Handle): string[] {
  const spread = (_: string, value: unknown): unknown =>
    typeof value === 'object' && value !== null && Symbol.iterator in value ? [...(value as Iterable<unknown>)] : value
  return membersOf(subject, READERS).flatMap((name) =>
    [[], ...KEYS.map((key) => [key])].flatMap((args) =>
      hashRuns(String(attempt(() => JSON.stringify(use(handle, name, args), spread)))),
    ),
  )
}

/** Counts the hashes that a new replica can read, and those of them that its JSON does not show. */
function run(subject: Subject, seed: number): { readonly read: number; readonly hidden: number } {
  const random = seeded(`${subject.name}/${seed}`)
  const [ann, ben] = [documentOf(subject.spec, 'ann'), documentOf(subject.spec, 'ben')]
  const writers = membersOf(subject, WRITERS)
  const counts = { read: 0, hidden: 0 }
  ann.change((root) => subject.fill(root.value))
  for (let round = 0; round < 4; round += 1) {
    ben.apply(ann.snapshot())
    for (let step = 0; step < 40 && writers.length > 0; step += 1) {
      const args = argumentsWith(hashOf(Buffer.of(round, step)), random)
      const name = writers[random(writers.length)]!
      attempt(() => (step % 2 ? ann : ben).change((root) => void use(root.value as Handle, name, args)))
    }
    ann.apply(ben.snapshot())
    const schema = core.defineSchema({ value: subject.spec })
    const reader = core.Doc.load(ann.snapshot(), { schema, actor: testActor('reader') })
    const text = referringText(Doc.load(ann.snapshot(), { actor: newActor('server') }))
    const read = readAll(subject, reader.root.value as Handle)
    expect(read.filter((hash) => !text.includes(hash))).toEqual([])
    counts.read += read.length
    counts.hidden += read.filter((hash) => !JSON.stringify(reader.toJSON()).includes(hash)).length
  }
  return counts
}

test.each(subjects)('$name', (subject) => {
  const runs = seeds(3).map((seed) => run(subject, seed))
  const holdsStrings = !/Counter|Flag|struct/.test(subject.name)
  if (holdsStrings) expect(runs.some(({ read }) => read > 0)).toBe(true)
  if (['map', 'json'].includes(subject.name)) expect(runs.some(({ hidden }) => hidden > 0)).toBe(true)
})

test('a hash counts although somebody has suggested inserting into it', () => {
  const schema = core.defineSchema({ pages: core.list(core.struct({ body: core.richText() })) })
  const doc = new Doc({ schema, actor: testActor('ann'), incarnation: 'one' })
  doc.change(({ pages }) => {
    const { body } = pages.create()
    body.insert(0, hashOf('photo'))
    suggest(body, { by: 'ben', atMs: 1 }).insert(30, ' ')
  })
  const stored = Doc.load(doc.snapshot(), { actor: newActor('server') })
  expect(hashRuns(referringText(stored))).toContain(hashOf('photo'))
})
