import { Doc, defineSchema, json, list, lww, orMap, richText, struct, text } from '@joinery/core'
import { describeSchemas } from '@joinery/core/json-schema'
import { newActor } from '@joinery/core/system'
import { seededRandom } from '@joinery/testing'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { expect, test } from 'vitest'
import { FOR_CONSTRAINTS } from '../../src/features/schemas/checked-value.ts'
import { plainRecord } from '../../src/features/schemas/plain-value.ts'
import { RegisteredSchema } from '../../src/features/schemas/registered-schema.ts'

const row = struct({ n: lww<number>(), note: text(), tags: list<number>() })
const schema = defineSchema({ rows: list(row), byKey: orMap(row), data: json(), body: richText(), free: lww<number>() })
const small = { type: 'number', maximum: 6 }
const rowRule = {
  required: ['n'],
  properties: { n: small, note: { maxLength: 2 }, tags: { items: small, maxItems: 2 } },
}
const divisible = {
  $defs: { row: rowRule },
  properties: {
    rows: { items: { $ref: '#/$defs/row' }, maxItems: 6 },
    byKey: { additionalProperties: { $ref: '#/$defs/row' }, propertyNames: { pattern: '^k[0-3]' }, maxProperties: 3 },
    data: { properties: { 'k0/~ x': small, k1: { items: small }, k2: false }, additionalProperties: false },
    body: { maxLength: 4 },
  },
}
const relating = {
  properties: { rows: { items: { anyOf: [rowRule, { required: ['none'] }] }, uniqueItems: true } },
  if: { required: ['free'] },
  else: { properties: { byKey: { maxProperties: 1 } } },
}

/** A document as the server has it, which receives the changes of an author. */
async function checked(constraints: object) {
  const [description] = describeSchemas({ '': { schema, constraints } })
  const registered = await RegisteredSchema.of(description!)
  const stored = new Doc({ actor: newActor('server'), incarnation: 'a' })
  const author = () => new Doc({ schema, actor: newActor('ann'), incarnation: 'a' })
  const admit = (change: Uint8Array | undefined) => {
    const check = registered.checkEdit(stored, 'session')
    if (change) stored.apply(change)
    return check?.()
  }
  return { author, admit, value: () => plainRecord(stored.find([]), description!.types, FOR_CONSTRAINTS) }
}

test.each([
  ['divisible', divisible],
  ['relating', relating],
])('an edit is refused exactly if it adds a violation to the whole document: %s constraints', async (_, rules) => {
  const validate = new Ajv2020({ allErrors: true, strict: false }).compile(rules)
  const outcomes = new Set<boolean>()
  for (let seed = 1; seed <= 20; seed += 1) {
    const { below } = seededRandom(seed)
    const { author, admit, value } = await checked(rules)
    const authors = [author(), author()] as const
    const counts = () => {
      validate(value())
      const kindOf = ({ instancePath = '', message = '' }) =>
        (instancePath + message).replaceAll(/(?<=\/|## |and )\d+/g, '*')
      return Map.groupBy(validate.errors ?? [], kindOf)
    }
    for (let step = 0; step < 80; step += 1) {
      const doc = authors[below(2)]!
      const { rows, byKey, data, body, free } = doc.root
      const [key, index] = [() => `k${below(5)}`, () => below(rows.length || 1)]
      const record = () => (below(2) ? rows.at(index()) : byKey.get(key()))
      const edits = [
        () => rows.create(below(5) ? { n: below(8), tags: [below(8)] } : {}, below(rows.length + 1)),
        () => rows.length > 0 && rows.delete(index()),
        () => rows.length > 0 && rows.move(index(), index()),
        () => byKey.open(key()).n.set(below(8)),
        () => byKey.delete(key()),
        () => record()?.n.set(below(8)),
        () => record()?.note.set('xyz'.slice(below(3))),
        () => record()?.tags.insert(0, below(8)),
        () => data.set([below(2) ? key() : 'k0/~ x'], below(2) ? below(8) : [below(8)]),
        () => data.delete([key()]),
        () => body.insert(0, 'x'),
        () => free.set(1),
      ]
      const before = counts()
      const reason = admit(doc.change(() => Array.from({ length: 1 + below(3) }, () => edits[below(edits.length)]!())))
      const isWorse = counts()
        .entries()
        .some(([kind, { length }]) => length > (before.get(kind)?.length ?? 0))
      expect(reason !== undefined, `seed ${seed}, step ${step}: ${reason}`).toBe(isWorse)
      outcomes.add(isWorse)
      if (below(4) === 0) authors[below(2)]!.apply(doc.snapshot())
    }
  }
  expect(outcomes.size).toBe(2)
})

test('valid content does not use up the budget of an edit', async () => {
  const n = { pattern: '^[a-z0-9.]{1,64}@[a-z.]{1,190}$' }
  const { author, admit } = await checked({ properties: { data: { additionalProperties: n } } })
  const doc = author()
  const add = (count: number, value: string) =>
    admit(doc.change(({ data }) => Array.from({ length: count }, () => data.set([crypto.randomUUID()], value))))
  for (let i = 0; i < 15; i += 1) expect(add(100, 'person@example.org')).toBeUndefined()
  expect(add(1, 'nobody')).toContain('must match pattern')
  expect(add(1500, 'person@example.org')).toContain('smaller parts')
})

const twice = (n: number) => ({ allOf: [1, 2].map(() => ({ $ref: `#/$defs/${n + 1}` })) })

test.each([
  [{ pattern: '^(a+)+$' }, `${'a'.repeat(5_000)}!`, 'must match pattern'],
  [{ $ref: '#/$defs/0' }, 1, 'too large to check'],
  [{ $ref: '#/properties/free' }, 1, 'too large to check'],
  [{ uniqueItems: true }, Array.from({ length: 50_000 }, (_, n) => ({ n: n || 1 })), 'duplicate items'],
])('a schema that takes exponential or quadratic time in other validators ends: %j', async (rule, value, reason) => {
  const $defs = { ...Array.from({ length: 60 }, (_, n) => twice(n)), 60: {} }
  const { author, admit } = await checked({ $defs, properties: { free: rule } })
  expect(admit(author().change(({ free }) => free.set(value as number)))).toContain(reason)
})
