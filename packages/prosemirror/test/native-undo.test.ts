// @vitest-environment jsdom

import { expect, test, vi } from 'vitest'
import { handleNativeUndo } from '../src/undo.ts'

const menuUndo = () => new InputEvent('beforeinput', { inputType: 'historyUndo', cancelable: true })

test('Undo of the menu calls the method of the document', () => {
  const [event, steps] = [menuUndo(), { undo: vi.fn() }]
  expect(handleNativeUndo(event, steps, true)).toBe(true)
  expect(steps.undo.mock.contexts).toEqual([steps])
  expect(event.defaultPrevented).toBe(true)
})

test('a document without undo leaves it to the browser', () => {
  const event = menuUndo()
  expect(handleNativeUndo(event, undefined, true)).toBe(false)
  expect(event.defaultPrevented).toBe(false)
})
