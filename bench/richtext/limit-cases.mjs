/** Concurrent edits that the guide to rich text lists as limits, in the form of `cases.mjs`. */
import { list, p, row } from './content.mjs'
import * as edit from './edits.mjs'

/** A case in which both people have seen the last paragraph move to the top. */
const afterMove = (does, ...rest) => ({
  ...row([p('one two'), p('three'), p('four')], `after \`four\` was moved to the top: ${does}`, ...rest),
  prepare: edit.drag('four', 'top'),
})

const join = edit.join('one')

export const limitCases = [
  afterMove('both join `one two` to it', join, join, 'p(fourone two) p(three)'),
  afterMove('join ‖ type `!` behind `one`', join, edit.type('one', '!'), 'p(fourone! two) p(three)'),
  afterMove('join ‖ delete `two`', join, edit.cut(' two', 'two'), 'p(fourone) p(three)'),
  afterMove('join ‖ bold `two`', join, edit.mark('two', 'strong'), 'p(fourone strong[two]) p(three)'),
  row(
    [p('one'), p('two'), p('six'), list('a', 'b')],
    'move the list to the top ‖ Enter behind `b`',
    edit.drag('a', 'top'),
    edit.enterInItem('b'),
    'ul(li(a) li(b) li()) p(one) p(two) p(six)',
  ),
]
