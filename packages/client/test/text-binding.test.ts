// @vitest-environment jsdom
import { Doc, defineSchema, lww, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, onTestFinished, test } from 'vitest'
import { bindText } from '../src/browser/text-binding.ts'

const schema = defineSchema({ notes: text(), status: lww<string>() })

function bound(name: string, snapshot?: Uint8Array) {
  const doc = new Doc({ schema, actor: newActor(name), incarnation: 'a' })
  if (snapshot) doc.apply(snapshot)
  const permission = Object.assign(new EventTarget(), { mayWrite: true })
  const access = {
    mayWrite: () => permission.mayWrite,
    subscribe: (listener: () => void) => {
      permission.addEventListener('change', () => listener())
      return () => {}
    },
  }
  const permit = (mayWrite: boolean) => Object.assign(permission, { mayWrite }).dispatchEvent(new Event('change'))
  const area = document.body.appendChild(document.createElement('textarea'))
  const live = Object.assign(doc, { access, undo: doc.undoManager({ groupMs: 0 }) })
  onTestFinished(bindText<typeof schema.fields>(area, live as never, (root) => root.notes))
  area.focus()
  const press = (inputType: string, data = '') => {
    if (!area.dispatchEvent(new InputEvent('beforeinput', { inputType, cancelable: true }))) return
    const back = Number(inputType === 'deleteContentBackward' && area.selectionStart === area.selectionEnd)
    area.setRangeText(data, area.selectionStart - back, area.selectionEnd, 'end')
    area.dispatchEvent(new InputEvent('input'))
  }
  const type = (keys: string) => {
    for (const key of keys) key === '\b' ? press('deleteContentBackward') : press('insertText', key)
  }
  return { doc, area, permit, press, type }
}

test.each([
  ['selected', 4, ''],
  ['erased', 7, '\b\b\b'],
])('two numbers that are typed over a %s one stay apart', (_, from, erasure) => {
  const first = bound('cy')
  first.type('Pay 100 euros')
  const [ann, ben] = ['300', '150'].map((number) => {
    const { doc, area, type } = bound(`by-${number}`, first.doc.snapshot())
    area.setSelectionRange(from, 7)
    type(erasure + number)
    return doc
  })
  ann?.apply(ben!.snapshot())
  expect(ann?.toJSON().notes).toMatch(/^Pay (300 150|150 300) euros$/)
})

test('a word that its author and another person both retype shows once', () => {
  const ann = bound('ann')
  ann.type('Bring teh cake')
  const ben = bound('ben', ann.doc.snapshot())
  for (const { area, type } of [ann, ben]) {
    area.setSelectionRange(9, 9)
    type('\b\b\bthe')
  }
  ben.doc.apply(ann.doc.snapshot())
  expect(ben.doc.toJSON().notes).toBe('Bring the cake')
})

test("the browser's undo reverts only its own field", () => {
  const { doc, press, type } = bound('ann')
  type('a')
  doc.change(({ status }) => status.set('done'))
  press('historyUndo')
  expect([`${doc.root.notes}`, doc.root.status.value]).toEqual(['', 'done'])
})

test('the field is read-only without permission, and stays so if the application has made it so', () => {
  const { area, permit } = bound('ann')
  const states = () => [false, true].map((mayWrite) => permit(mayWrite) && area.readOnly)
  expect(states()).toEqual([true, false])
  area.readOnly = true
  expect(states()).toEqual([true, true])
})

test('a text that is pasted over its earlier version replaces only the words that differ', () => {
  const first = bound('cy')
  first.type('Pay 100 euros')
  const [ann, ben] = ['Pay 300 euros', 'Pay 150 euros'].map((pasted) => {
    const { doc, area, press } = bound(`by-${pasted[4]}`, first.doc.snapshot())
    area.select()
    press('insertFromPaste', pasted)
    return doc
  })
  ann?.apply(ben!.snapshot())
  expect(ann?.toJSON().notes).toMatch(/^Pay (300 150|150 300) euros$/)
})
