/** The pages that a space begins with. Everybody may edit them. They are documents from their first edit on. */
import type { Seed } from '@joinery/core'
import { defineSeed } from '@joinery/core'
import { pageSchema } from './model.ts'
import type { ListedPage } from './tree/outline.ts'

export const WELCOME = 'welcome'

export const firstPages: readonly ListedPage[] = [
  { id: WELCOME, title: 'Welcome', order: 'a' },
  { id: 'ideas', title: 'Ideas', order: 'b', parent: WELCOME },
]

const text = (value: string, mark?: string) => ({ type: 'text', text: value, ...(mark && { marks: [{ type: mark }] }) })
const item = (...content: ReturnType<typeof text>[]) => ({
  type: 'list_item',
  content: [{ type: 'paragraph', content }],
})

const guide = [
  {
    type: 'paragraph',
    content: [text('Write here with others, at the same time or on a train without a network.')],
  },
  {
    type: 'bullet_list',
    content: [
      item(text('Open this page in a second window', 'strong'), text(' and type in both.')),
      item(text('# '), text('makes a heading, '), text('- '), text('a list, '), text('> '), text('a quote.')),
      item(text('Paste or drop a picture.')),
      item(text('Drag a page to another place on the left.')),
    ],
  },
]

const seeds = new Map(
  firstPages.map(({ id, title, order, parent }): [string, Seed] => [
    id,
    defineSeed(pageSchema, (root) => {
      root.title.insert(0, title)
      root.order.set(order)
      if (parent !== undefined) root.parent.set(parent)
      if (id === WELCOME) root.body.set({ content: guide })
    }),
  ]),
)

/** What a page contains before anybody has edited it. */
export const seedOf = (page: string): Seed | undefined => seeds.get(page)
