/** Reading and changing the items of a list. */
import type { FileValue } from '@joinery/client/files'
import { type Fields, list, orSet, type Text, text } from '@joinery/core'
import { branchOf, finishedIn, isKept, outline, type Place, parentsOf, pathAbove } from './nesting.ts'
import { picturesIn } from './pictures.ts'
import type { ListFields } from './schema.ts'

export type ListRoot = Fields<ListFields>

export interface Item extends Place {
  readonly title: string
  readonly done: boolean
  readonly tags: readonly string[]
  /** The notes at the time when the list was read. */
  readonly notes: string
  readonly pictures: readonly FileValue[]
}

const tagSet = orSet<string>()
const notesText = text()
const pictureList = list<FileValue>()

/** The items of the list, in order, each before its sub-items. */
export function itemsOf(root: ListRoot): Item[] {
  const details = root.details.toJSON()
  return outlineOf(root, details).map((place) => {
    const { title, done, tags, notes, pictures } = details[place.id] ?? {}
    const texts = { title: textOf(title), tags: tagsOfValue(tags), notes: textOf(notes) }
    return { ...place, done: done === true, ...texts, pictures: picturesIn(pictures) }
  })
}

export function placesOf(root: ListRoot): Place[] {
  return outlineOf(root, root.details.toJSON())
}

type Details = ReturnType<ListRoot['details']['toJSON']>

function outlineOf(root: ListRoot, details: Details): Place[] {
  const parentOf = (id: string) => details[id]?.parent
  const removedWith = (id: string) => (details[id]?.removedWithParent === true ? parentOf(id) : undefined)
  // Items without a position come last.
  const ids = new Set([...root.order.toJSON(), ...Object.keys(details).sort()])
  // An item has no details if its addition was undone while another user edited it.
  const shown = [...ids].filter(
    (id) => Object.hasOwn(details, id) && isKept(id, (each) => root.items.has(each), removedWith),
  )
  return outline(parentsOf(shown, parentOf))
}

/** Other clients may write values of any type. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : ''
}

function tagsOfValue(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(String).sort() : []
}

export function addItem(root: ListRoot, { id, title, tags }: Pick<Item, 'id' | 'title' | 'tags'>, at = 0): void {
  root.items.add(id)
  root.order.insert(Math.min(at, root.order.length), id)
  root.details.open(id).setLww('title', title)
  for (const tag of tags) tagsOf(root, id).add(tag)
}

/** Removes an item with everything below it. Returns the number of removed items. */
export function removeItem(root: ListRoot, id: string): number {
  return removeAll(root, branchOf(placesOf(root), id))
}

/** Removes what is done. A done item with open sub-items stays. */
export function removeFinished(root: ListRoot): void {
  removeAll(root, finishedIn(itemsOf(root)))
}

function removeAll(root: ListRoot, places: readonly Place[]): number {
  const removed = new Set<string | undefined>(places.map(({ id }) => id))
  for (const { id, parent } of places) {
    root.items.remove(id)
    noteRemovedWithParent(root, id, removed.has(parent))
  }
  return places.length
}

function noteRemovedWithParent(root: ListRoot, id: string, isSo: boolean): void {
  const details = root.details.open(id)
  if ((details.getLww('removedWithParent') === true) !== isSo) details.setLww('removedWithParent', isSo)
}

/** Part of every edit, so that a concurrent removal does not remove the edited item. */
export function keepItem(root: ListRoot, id: string): void {
  root.items.add(id)
  noteRemovedWithParent(root, id, false)
}

export function edit(root: ListRoot, id: string) {
  keepItem(root, id)
  return root.details.open(id)
}

export function renameItem(root: ListRoot, id: string, title: string): void {
  edit(root, id).setLww('title', title)
}

/**
 * An item is done with everything below it, and open with everything above it. Returns how many others have changed.
 */
export function checkItem(root: ListRoot, id: string, done: boolean): number {
  edit(root, id).setLww('done', done)
  const places = placesOf(root)
  const around = done ? branchOf(places, id).map((place) => place.id) : pathAbove(places, id)
  const others = around.filter((other) => (root.details.open(other).getLww('done') === true) !== done)
  for (const other of others) edit(root, other).setLww('done', done)
  return others.length
}

export function addTag(root: ListRoot, id: string, tag: string): void {
  edit(root, id)
  tagsOf(root, id).add(tag)
}

export function removeTag(root: ListRoot, id: string, tag: string): void {
  edit(root, id)
  tagsOf(root, id).remove(tag)
}

function tagsOf(root: ListRoot, id: string) {
  return root.details.open(id).open('tags', tagSet)
}

/** The notes as a text that several users can edit. */
export function notesOf(root: ListRoot, id: string): Text {
  return root.details.open(id).open('notes', notesText)
}

export function addPicture(root: ListRoot, id: string, picture: FileValue): void {
  edit(root, id).open('pictures', pictureList).push(picture)
}

export function removePicture(root: ListRoot, id: string, { hash }: FileValue): void {
  const pictures = edit(root, id).open('pictures', pictureList)
  const at = pictures.toJSON().findIndex((each) => each.hash === hash)
  if (at >= 0) pictures.delete(at)
}
