import { expect, test } from 'vitest'
import { Doc } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

test.each([undefined, null])('apply and load refuse %s', (bytes) => {
  const options = { actor: testActor('ann'), incarnation: 'first' }
  expect(() => new Doc(options).apply(bytes as never)).toThrow(`expected bytes, got ${bytes}`)
  expect(() => Doc.load(bytes as never, options)).toThrow(`expected bytes, got ${bytes}`)
})
