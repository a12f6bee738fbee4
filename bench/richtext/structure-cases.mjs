/** Concurrent edits of tables, lists and attributes, in the form of `cases.mjs`. */
import { block, list, p, row, table, text } from './content.mjs'
import { enterInItem, mark, type, typeInEmptyBlock } from './edits.mjs'
import * as edit from './structure-edits.mjs'

const small = [table(['a', 'b'], ['c', 'd'])]
const wide = [table(['a', 'b', 'c'], ['d', 'e', 'f'])]
const tall = [table(['a', 'b'], ['c', 'd'], ['e', 'f'])]

const cell = (shown) => (shown.startsWith('{') ? `td${shown}` : `td(${shown})`)
const grid = (...rows) => `table(${rows.map((cells) => `tr(${cells.split('|').map(cell).join(' ')})`).join(' ')})`

const added = [
  row(
    small,
    'column after `a` ‖ row below `a`',
    edit.columnAfter('a', '1', '2'),
    edit.rowBelow('a', 'x', 'y'),
    grid('a|1|b', 'x||y', 'c|2|d'),
  ),
  row(
    small,
    'column before `a` ‖ row above `a`',
    edit.columnBefore('a', '1', '2'),
    edit.rowAbove('a', 'x', 'y'),
    grid('|x|y', '1|a|b', '2|c|d'),
  ),
  row(
    small,
    'both add a column after `a`',
    edit.columnAfter('a', '1', '2'),
    edit.columnAfter('a', 'x', 'y'),
    grid('a|1|x|b', 'c|2|y|d'),
    grid('a|x|1|b', 'c|y|2|d'),
  ),
  row(
    small,
    'column after `a` ‖ type behind `c`',
    edit.columnAfter('a', '1', '2'),
    type('c', '!'),
    grid('a|1|b', 'c!|2|d'),
  ),
  row(
    small,
    'row below `a` ‖ type behind `b`',
    edit.rowBelow('a', 'x', 'y'),
    type('b', '!'),
    grid('a|b!', 'x|y', 'c|d'),
  ),
]

const deleted = [
  row(
    wide,
    'delete column `b` ‖ row below `d`, with `x` in its first cell',
    edit.deleteColumn('b'),
    edit.rowBelow('d', 'x'),
    grid('a|c', 'd|f', 'x|'),
  ),
  row(
    wide,
    'delete column `b` ‖ type behind `e`',
    edit.deleteColumn('b'),
    type('e', '!'),
    grid('a||c', 'd|!|f'),
    grid('a|c', 'd|f'),
  ),
  row(
    tall,
    'delete row `c` ‖ type behind `d`',
    edit.deleteRow('c'),
    type('d', '!'),
    grid('a|b', '|!', 'e|f'),
    grid('a|b', 'e|f'),
  ),
  row(
    tall,
    'delete row `c` ‖ column after `a`, with `1` in its first cell',
    edit.deleteRow('c'),
    edit.columnAfter('a', '1'),
    grid('a|1|b', 'e||f'),
  ),
  row(wide, 'delete column `a` ‖ delete row `a`', edit.deleteColumn('a'), edit.deleteRow('a'), grid('e|f')),
]

const moved = [
  row(
    tall,
    'move row `a` to the end ‖ type behind `b`',
    edit.moveRow(0, 2),
    type('b', '!'),
    grid('c|d', 'e|f', 'a|b!'),
  ),
  row(
    wide,
    'move column `a` to the end ‖ type behind `d`',
    edit.moveColumn(0, 2),
    type('d', '!'),
    grid('b|c|a', 'e|f|d!'),
  ),
  row(
    wide,
    'move column `c` to the start ‖ row below `a`',
    edit.moveColumn(2, 0),
    edit.rowBelow('a', 'x', 'y', 'z'),
    grid('c|a|b', 'z|x|y', 'f|d|e'),
  ),
  row(
    tall,
    'move row `e` to the top ‖ column after `a`',
    edit.moveRow(2, 0),
    edit.columnAfter('a', '1', '2', '3'),
    grid('e|3|f', 'a|1|b', 'c|2|d'),
  ),
  row(
    tall,
    'move row `a` to the end ‖ swap the columns',
    edit.moveRow(0, 2),
    edit.moveColumn(0, 1),
    grid('d|c', 'f|e', 'b|a'),
  ),
  row(
    wide,
    'move column `a` to the end ‖ delete it',
    edit.moveColumn(0, 2),
    edit.deleteColumn('a'),
    grid('b|c', 'e|f'),
  ),
]

const merged = [
  row(
    small,
    'merge `a` and `c` ‖ type behind `c`',
    edit.mergeCells('a', 'c'),
    type('c', '!'),
    grid('{rowspan=2}(a p(c!))|b', 'd'),
  ),
  row(
    small,
    'merge `a` and `c` ‖ empty row between them',
    edit.mergeCells('a', 'c'),
    edit.rowBelow('a'),
    grid('{rowspan=3}(a p(c))|b', '', 'd'),
  ),
  row(
    small,
    'merge `a` and `b` ‖ empty column between them',
    edit.mergeCells('a', 'b'),
    edit.columnAfter('a'),
    grid('{colspan=3}(a p(b))', 'c||d'),
  ),
  row(
    wide,
    'merge `a` and `b` ‖ merge `b` and `c`',
    edit.mergeCells('a', 'b'),
    edit.mergeCells('b', 'c'),
    grid('{colspan=3}(a p(b) p(c))', 'd|e|f'),
    grid('{colspan=2}(a p(b))|c', 'd|e|f'),
    grid('a|{colspan=2}(b p(c))', 'd|e|f'),
  ),
]

const gap = [p('a'), p(''), p('b')]

const others = [
  row(
    [list('one', 'two')],
    'make tasks ‖ new item behind `one`',
    edit.makeTasks,
    edit.inTurn(enterInItem('one'), typeInEmptyBlock('new')),
    'tasks(task(one) task(new) task(two))',
  ),
  row(
    [list('one', 'two')],
    'make tasks ‖ type behind `two`',
    edit.makeTasks,
    type('two', '!'),
    'tasks(task(one) task(two!))',
  ),
  row(
    small,
    'fill `a` ‖ align `a`',
    edit.setCell('a', 'fill', 'red'),
    edit.setCell('a', 'align', 'right'),
    grid('{fill=red align=right}(a)|b', 'c|d'),
  ),
  row(
    [p('one two')],
    'font of all ‖ size of `two`',
    mark('one two', 'style', { font: 'serif' }),
    mark('two', 'style', { size: 9 }),
    'p(style{font=serif}[one ]style{font=serif size=9}[two])',
  ),
  row(
    [block('paragraph', { type: 'image', attrs: { src: 'a' } })],
    'change the address ‖ describe the image',
    edit.setAttribute(1, 'src', 'b'),
    edit.setAttribute(1, 'alt', 'cat'),
    'p(image{src=b alt=cat}())',
  ),
  row(
    [p('the cat ran')],
    'type `dog` over `cat` ‖ type `cow` over it',
    edit.retype('cat', 'dog'),
    edit.retype('cat', 'cow'),
    ...['dog', 'cow', 'dog cow', 'cow dog'].map((words) => `p(the ${words} ran)`),
  ),
  row(
    [table(['a', '10'])],
    'type `25` over `10` ‖ type `30` over it',
    edit.retype('10', '25'),
    edit.retype('10', '30'),
    ...['25', '30', '25 30', '30 25'].map((words) => grid(`a|${words}`)),
  ),
  row(
    gap,
    'both put a figure on the empty line',
    edit.figureAt(4, 'x'),
    edit.figureAt(4, 'y'),
    'p(a) figure{src=x}() figure{src=y}() p(b)',
    'p(a) figure{src=y}() figure{src=x}() p(b)',
  ),
  row(
    gap,
    'figure on the empty line ‖ type there',
    edit.figureAt(4, 'x'),
    typeInEmptyBlock('!'),
    'p(a) figure{src=x}() p(!) p(b)',
    'p(a) p(!) figure{src=x}() p(b)',
  ),
  row(
    [block('paragraph', text('a'), block('footnote', text('page')))],
    'type at the start of the footnote ‖ at its end',
    edit.typeAt(3, 'see '),
    edit.typeAt(7, ' 5'),
    'p(afootnote(see page 5))',
  ),
]

export const structureCases = [...added, ...deleted, ...moved, ...merged, ...others]
