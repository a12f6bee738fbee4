/** What `@` offers: people, who become mentions, and pages, which become links. */
import type { JSONContent } from '@tiptap/core'
import { FileText, User } from 'lucide-react'
import { useEffect, useState } from 'react'
import { account, readPeople } from '../../../todo/src/account.ts'
import { me } from '../device.ts'
import { documentOf, type Page } from '../model.ts'
import { addressOf } from '../route.ts'
import type { ListedPage, Outline } from '../tree/outline.ts'
import type { Action } from './actions.ts'

export function useMentions(doc: Page, outline: Outline): () => readonly Action[] {
  const [accounts, setAccounts] = useState<readonly string[]>([])
  useEffect(() => {
    if (account === undefined) return
    readPeople().then(
      (people) => setAccounts(people.map(({ name }) => name)),
      () => {
        // Offline, the menu still has the writers of this page.
      },
    )
  }, [])
  return () => [
    ...[...new Set([me.name, ...accounts, ...namesIn(doc)])].sort().map(mentionPerson),
    ...[...outline.pages].filter(({ id, title }) => title !== '' && documentOf(id) !== doc.id).map(linkPage),
  ]
}

/** Who has written in a page, or has it open. */
function namesIn({ root, presence }: Page): string[] {
  const present = [...presence.others.values()].map(({ state }) => (state as { name?: unknown } | null)?.name)
  return [...Object.values(root.writers.toJSON()), ...present].filter((name) => typeof name === 'string')
}

const insert =
  (node: JSONContent): Action['apply'] =>
  (chain) =>
    chain.insertContent([node, { type: 'text', text: ' ' }])

const mentionPerson = (label: string): Action => ({
  label,
  icon: User,
  apply: insert({ type: 'mention', attrs: { label } }),
})

const linkPage = ({ id, title }: ListedPage): Action => ({
  label: title,
  icon: FileText,
  hint: 'Page',
  apply: insert({ type: 'text', text: title, marks: [{ type: 'link', attrs: { href: addressOf(id) } }] }),
})
