/**
 * What two people do at the same time, and what the text is if each gets what they meant; any of several, where they
 * contradict each other. With `undo`, the first person acts first, the other then acts on the result, and the first one
 * presses undo. `mark` is one that not every library has.
 */

import { block, list, p, row, table, text } from './content.mjs'
import * as edit from './edits.mjs'

const undone = (...args) => ({ ...row(...args), undo: true })
const withMark = (mark, each) => ({ ...each, mark })

const paragraphs = [
  row(
    [p('hello world')],
    'Enter behind `hello` ‖ type `!` at the end',
    edit.enter('hello'),
    edit.type('world', '!'),
    'p(hello) p( world!)',
  ),
  row(
    [p('one two three')],
    'Enter behind `one` ‖ Enter behind `two`',
    edit.enter('one'),
    edit.enter('two'),
    'p(one) p( two) p( three)',
  ),
  row([p('one two')], 'both press Enter behind `one`', edit.enter('one'), edit.enter('one'), 'p(one) p() p( two)'),
  row(
    [p('one'), p('two three')],
    'join both ‖ Enter behind `two`',
    edit.join('two'),
    edit.enter('two'),
    'p(onetwo) p( three)',
  ),
  row(
    [p('one'), p('two')],
    'join both ‖ type `!` in the second',
    edit.join('two'),
    edit.type('two', '!'),
    'p(onetwo!)',
  ),
  row([p('a'), p('b'), p('c')], 'join `b` to `a` ‖ join `c` to `b`', edit.join('b'), edit.join('c'), 'p(abc)'),
  row(
    [p('a'), p('')],
    'both type in the empty one',
    edit.typeInEmptyBlock('x'),
    edit.typeInEmptyBlock('y'),
    'p(a) p(xy)',
    'p(a) p(yx)',
  ),
  row(
    [p('keep'), p('gone')],
    'delete `gone` ‖ type `!` in it',
    edit.cutBlock('gone'),
    edit.type('gone', '!'),
    'p(keep) p(!)',
  ),
  row(
    [p('one'), p('two'), p('three')],
    'delete from `ne` to `thr` ‖ type `!` in `two`',
    edit.cut('ne', 'thr'),
    edit.type('two', '!'),
    'p(o!ee)',
  ),
  row(
    [p('one'), p('two'), p('three')],
    'move `one` to the end ‖ type `!` in it',
    edit.drag('one', 'end'),
    edit.type('one', '!'),
    'p(two) p(three) p(one!)',
  ),
  row(
    [p('one'), p('two'), p('three')],
    'move `two` to the end ‖ move it to the top',
    edit.drag('two', 'end'),
    edit.drag('two', 'top'),
    'p(one) p(three) p(two)',
    'p(two) p(one) p(three)',
  ),
  row(
    [p('one two')],
    'paste two blocks behind `one` ‖ type `!` there',
    edit.paste('one', block('paragraph', text('X', { type: 'strong' })), p('Y')),
    edit.type('one', '!'),
    'p(one!strong[X]) p(Y two)',
    'p(onestrong[X]) p(Y! two)',
  ),
]

const marks = [
  row(
    [p('the fox ran')],
    'bold `fox` ‖ type at both its ends',
    edit.mark('fox', 'strong'),
    (editor) => {
      edit.type('fox', 'es')(editor)
      edit.type('the ', 'big ')(editor)
    },
    'p(the big strong[foxes] ran)',
  ),
  row(
    [p('see page now')],
    'link `page` ‖ type `s` at its end',
    edit.mark('page', 'link', { href: 'u' }),
    edit.type('page', 's'),
    'p(see link[page]s now)',
  ),
  row(
    [p('The fox ran')],
    'bold `The fox` ‖ bold `fox ran`',
    edit.mark('The fox', 'strong'),
    edit.mark('fox ran', 'strong'),
    'p(strong[The fox ran])',
  ),
  withMark(
    'colour',
    row(
      [p('The fox ran')],
      '`The fox` red ‖ `fox ran` blue',
      edit.mark('The fox', 'colour', { name: 'red' }),
      edit.mark('fox ran', 'colour', { name: 'blue' }),
      'p(red[The ]blue[fox ran])',
      'p(red[The fox]blue[ ran])',
    ),
  ),
  withMark(
    'comment',
    row(
      [p('The fox ran')],
      'comment 1 on `The fox` ‖ comment 2 on `fox ran`',
      edit.mark('The fox', 'comment', { id: '1' }),
      edit.mark('fox ran', 'comment', { id: '2' }),
      'p(1[The ]1+2[fox]2[ ran])',
    ),
  ),
  row(
    [p('one two')],
    'bold all ‖ Enter behind `one`',
    edit.mark('one two', 'strong'),
    edit.enter('one'),
    'p(strong[one]) p(strong[ two])',
  ),
  row(
    [p('one two')],
    'Enter behind `one` ‖ bold `two`',
    edit.enter('one'),
    edit.mark('two', 'strong'),
    'p(one) p( strong[two])',
  ),
]

const headings = [
  row([p('title')], 'heading ‖ type `!` at its end', edit.heading(1, 'title'), edit.type('title', '!'), 'h1(title!)'),
  row([p('one two')], 'heading ‖ Enter behind `one`', edit.heading(1, 'one'), edit.enter('one'), 'h1(one) h1( two)'),
  row(
    [p('title')],
    'heading 1 ‖ heading 2',
    edit.heading(1, 'title'),
    edit.heading(2, 'title'),
    'h1(title)',
    'h2(title)',
  ),
]

const containers = [
  row(
    [list('a', 'b', 'c')],
    'indent `b` ‖ type `!` in it',
    edit.indent('b'),
    edit.type('b', '!'),
    'ul(li(a ul(li(b!))) li(c))',
  ),
  row(
    [list('a', 'b', 'c')],
    'indent `b` ‖ indent `c`',
    edit.indent('b'),
    edit.indent('c'),
    'ul(li(a ul(li(b ul(li(c))))))',
  ),
  row(
    [list('a', 'b', 'c')],
    'take `b` out of the list ‖ type `!` in it',
    edit.lift('b'),
    edit.type('b', '!'),
    'ul(li(a)) p(b!) ul(li(c))',
  ),
  row(
    [p('title'), p('two')],
    'quote `title` ‖ heading',
    edit.quote('title'),
    edit.heading(1, 'title'),
    'quote(h1(title)) p(two)',
  ),
  row(
    [p('one'), p('two')],
    'list of `one` ‖ list of `two`',
    edit.list('one'),
    edit.list('two'),
    'ul(li(one)) ul(li(two))',
  ),
  row([p('one two')], 'quote it ‖ Enter behind `one`', edit.quote('one'), edit.enter('one'), 'quote(p(one) p( two))'),
  row(
    [list('a', 'b')],
    'quote the list ‖ add an item',
    edit.quoteAll,
    edit.enterInItem('a'),
    'quote(ul(li(a) li() li(b)))',
  ),
  row(
    [list('a', 'b')],
    'number the list ‖ add an item',
    edit.numberList,
    edit.enterInItem('a'),
    'ol(li(a) li() li(b))',
  ),
  row(
    [block('blockquote', p('a'), p('b')), p('end')],
    'delete `a` ‖ delete `b`',
    edit.cutBlock('a', 2),
    edit.cutBlock('b', 2),
    'p(end)',
  ),
  row(
    [table(['a', 'b'], ['c', 'd'])],
    'add a row ‖ add a column',
    edit.addRow('x', 'y'),
    edit.addColumn('e', 'f'),
    'table(tr(td(a) td(b) td(e)) tr(td(c) td(d) td(f)) tr(td(x) td(y) td()))',
  ),
]

const undo = [
  undone(
    [p('one two')],
    'Enter behind `one`; type `!` at the end; undo Enter',
    edit.enter('one'),
    edit.type('two', '!'),
    'p(one two!)',
  ),
  undone(
    [p('one'), p('two')],
    'join both; type `!` at the end; undo the join',
    edit.join('two'),
    edit.type('two', '!'),
    'p(one) p(two!)',
  ),
  undone(
    [p('the fox ran')],
    'bold `fox`; type `o` in it; undo bold',
    edit.mark('fox', 'strong'),
    edit.type('fo', 'o'),
    'p(the foox ran)',
  ),
]

export const cases = [...paragraphs, ...marks, ...headings, ...containers, ...undo]
