/** Pairs the records of lists, maps, graphs and trees, and offers those that the stored document lacks. */
import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import { specFrom, type Target } from '../kernel/repetition.ts'
import { pushTo } from '../lists.ts'
import { type Holder, hiddenChild } from '../revocable/hidden-undo.ts'
import type { Tree } from '../types/tree.ts'
import type { TreeNode } from '../types/tree-shape.ts'
import { type Graft, type Grafting, isEdited, type Versions } from './grafting.ts'
import { elementsOf, type Item, itemOf, match, nodesOf } from './match.ts'
import { isSeeded } from './names.ts'
import { rewind } from './rewind.ts'

export function compareLists({ own, edited, stored }: Versions, grafting: Grafting): void {
  const { names, again, queue } = grafting
  const purged = rewind(own, stored)
  const items = elementsOf(own).filter(({ id }) => !purged.has(id))
  const kept = new Map(elementsOf(edited).map((item) => [item.id, item]))
  const found = match(items, elementsOf(stored), (id) => kept.has(id), names)
  grafting.isUnrelated &&= found.size === 0 && stored.ids().some(isSeeded)
  for (const [i, item] of items.entries()) {
    const { id, container, value } = item
    const [other, now] = [found.get(item), kept.get(id)]
    if (other && other.container?.[$.tag] === container?.[$.tag]) {
      again.ids.pair([id], [other.id])
      if (container) queue.push({ own: container, edited: now?.container, stored: other.container as Target })
      continue
    }
    const write = (): void => {
      const previous = items.slice(0, i).findLast((each) => again.ids.isWritten(each.id))
      const index = previous ? (again.ids.indexIn(stored, previous.id) as number) + 1 : 0
      if (container) again.repeatIn(undefined, container, stored.create(index, specFrom(own, container[$.tag])))
      else stored.insertAfter(previous && stored.idAt(index - 1), again.ids.renamed(value as JsonValue))
      again.ids.pair([id], [stored.idAt(index)])
    }
    grafting.offer({ id, content: value, isEdited: isEdited(value, now?.value), write })
  }
}

export function compareMaps(versions: Versions, grafting: Grafting): void {
  const { own, edited, stored } = versions
  const { again, queue } = grafting
  pairGraphKeys(versions, grafting)
  for (const key of own.keys()) {
    const value = own[$.find](key) as Target
    const tag = value[$.tag]
    const [now, other] = [edited?.[$.find](key, tag), stored[$.find](again.ids.renamed(key), tag)]
    const compare = (there: Target) => queue.push({ own: value, edited: now, stored: there })
    const write = (): void => {
      // As after a concurrent edit, a removed value returns with what others have written in it.
      const hidden = (stored as Holder)[hiddenChild]?.(again.ids.renamed(key), tag)
      hidden?.[$.touch]()
      if (hidden) return void compare(hidden as Target)
      const made = stored.open(again.ids.renamed(key), specFrom(own, tag))
      made[$.touch]()
      again.repeatIn(undefined, value, made)
    }
    const id = own[$.place].step === 'nodes' ? key : ''
    if (other) compare(other)
    else if (isComposite(value)) grafting.offer({ id, content: [key, value], isEdited: isEdited(value, now), write })
  }
}

/** Whether a value has parts with an identity. Edits of registers, counters and sets are repeated by value. */
export const isComposite = (value: Target): boolean => $.find in value || 'ids' in value

/** A node's key is its id, and an edge's is `from/to/id`. Pairs generated ids among keys that begin alike. */
function pairGraphKeys({ own, edited, stored }: Versions, { names }: Grafting): void {
  const { step } = own[$.place]
  if (step !== 'nodes' && step !== 'edges') return
  const idOf = (key: string): string => key.split('/')[step === 'nodes' ? 0 : 2] ?? ''
  const grouped = (map: Target, rename: (ends: string) => string): Map<string, Item[]> => {
    const groups = new Map<string, Item[]>()
    const counterOf = (key: string): number => Number.parseInt(idOf(key), 36)
    const keys = map
      .keys()
      .filter((key) => (map === own ? names.isMade(idOf(key)) : names.isMade(key) || !own.has(key)))
    for (const key of keys.sort((a, b) => counterOf(a) - counterOf(b))) {
      pushTo(groups, rename(key.slice(0, key.lastIndexOf('/') + 1)), itemOf(key, map[$.find](key)))
    }
    return groups
  }
  const others = grouped(stored, String)
  for (const [ends, items] of grouped(own, (text) => names.rename(text))) {
    const found = match(items, others.get(ends) ?? [], (key) => !!edited?.has(key), names)
    for (const [a, b] of found) names.pair(idOf(a.id), idOf(b.id))
  }
}

const contentOf = (tree: Tree | undefined, id: string) =>
  (tree?.has(id) ? tree[$.childAt](id) : undefined) as Target | undefined

export function compareTrees({ own, edited, stored }: Versions<Tree>, grafting: Grafting): void {
  const { names, again, queue } = grafting
  // Nodes with chosen ids are found by these.
  const itemsOf = (tree: Tree): Item[] =>
    nodesOf(tree).flatMap(({ id }) => (names.isMade(id) || !own.has(id) ? itemOf(id, contentOf(tree, id)) : []))
  // A chosen id does not show who has made a node, but its position does, until somebody moves it.
  const isMade = (id: string): boolean => {
    const slot = own.has(id) ? 0 : stored[$.shape].get(id)?.slot
    return names.isMade(id) || (!!slot && names.isAuthor(stored[$.place].site.actors.id(dotActor(slot))))
  }
  const origin = { ...names, isMade }
  for (const [a, b] of match(itemsOf(own), itemsOf(stored), (id) => !!edited?.has(id), origin)) names.pair(a.id, b.id)
  // A deleted node is restored instead of copied, or undoing its deletion would show it twice.
  const missing = itemsOf(own).filter(({ id }) => !stored.has(names.rename(id)))
  const deleted = [...stored[$.shape].all()].flatMap(({ id, shows }) =>
    !shows && isMade(id) ? itemOf(id, stored[$.childAt](id) as Target | undefined) : [],
  )
  for (const [a, b] of match(missing, deleted, () => false, origin)) names.pair(a.id, b.id)
  grafting.isUnrelated &&=
    nodesOf(stored).some(({ id }) => isSeeded(id)) && !nodesOf(own).some(({ id }) => stored.has(names.rename(id)))
  const grafts = new Map<TreeNode | undefined, Graft>()
  for (const node of nodesOf(own)) {
    const { id, parent } = node
    const [name, content, now] = [names.rename(id), contentOf(own, id) as Target, contentOf(edited, id)]
    const compare = () => queue.push({ own: content, edited: now, stored: contentOf(stored, name) as Target })
    if (stored.has(name)) {
      compare()
      continue
    }
    const write = (): void => {
      stored.restore(name)
      if (stored.has(name)) compare()
      else {
        stored.create(undefined, { id: name, parent: parent?.parent && names.rename(parent.id) })
        again.repeatIn(undefined, content, contentOf(stored, name))
      }
    }
    const hasNewChild = edited?.[$.shape].get(id)?.children.some((child) => own[$.shape].get(child.id)?.parent !== node)
    const graft = { id, content, parent: grafts.get(parent), isEdited: hasNewChild || isEdited(content, now), write }
    grafts.set(node, graft)
    grafting.offer(graft)
  }
}
