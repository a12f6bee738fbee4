import { createHmac } from 'node:crypto'
import { parseActorId } from '@joinery/core'
import { expect, test } from 'vitest'
import { decodeTokens, encodeToken } from '../../src/tokens/format.ts'

const key = new Uint8Array(16)
const actor = parseActorId('a~0123456789abcdef')
const marks = [
  { document: 'd/😀', incarnation: 1, heads: [{ actor, counter: 300, check: 0xf00d_cafe }] },
  { document: 'd/😁', incarnation: 2, heads: [] },
]
const token = encodeToken(marks, key)
const invalid = expect.objectContaining({ code: 'TOKEN_INVALID' })

test('the format is stable', () => {
  expect(token).toMatchInlineSnapshot(
    `"j1.B8TZlgw6GnKAUoYTARJhfjAxMjM0NTY3ODlhYmNkZWYABmQv8J-YgAEBAKwC_soN8AIE8J-YgQIA"`,
  )
  expect(decodeTokens(token, key)).toEqual(marks)
})

test('truncated, foreign and oversized tokens are refused', () => {
  const truncated = Array.from(token, (_, length) => token.slice(0, length))
  const others = [`${token},`, token.replace('j1', 'j2'), Array(200).fill(token).join(), null as never]
  for (const text of [...truncated, ...others]) expect(() => decodeTokens(text, key)).toThrow(invalid)
  expect(() => decodeTokens(token, new Uint8Array(16).fill(1))).toThrow('another name or secret')
})

test.each(['ff', '7f', '010161', '0005016401', '0000000100', '000001640101000100000000'])(
  'the malformed body %s is refused despite a valid tag',
  (hex) => {
    const body = Buffer.from(hex, 'hex')
    const tag = createHmac('sha256', key).update('joinery token 1\n').update(body).digest().subarray(0, 12)
    expect(() => decodeTokens(`j1.${Buffer.concat([tag, body]).toString('base64url')}`, key)).toThrow(invalid)
  },
)
