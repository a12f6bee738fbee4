/** Who may use the console while there are no keys. */
import { expect, test } from 'vitest'
import { viewerOf } from '../../src/access/viewer.ts'

const keys = { isValid: () => false, list: () => [] }

test.each([
  [true, true, true],
  [true, false, false],
  [false, true, false],
])('open: %s, only for this machine: %s, admitted: %s', (isOpen, loopbackOnly, isAdmitted) => {
  const ask = () => viewerOf(undefined, { access: { isOpen: () => isOpen }, keys, loopbackOnly })
  if (isAdmitted) expect(ask()).toEqual({})
  else expect(ask).toThrow('the console requires an operator key')
})
