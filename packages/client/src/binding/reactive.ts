/** The implementation of the Vue and Svelte bindings. Arguments and results are getters. */

import type { FieldSpecs, JsonValue, RootFields, Schema } from '@joinery/core'
import { isPlain, SelectorReader } from '@joinery/core/internal'
import type { Client, ClientStatus } from '../client/types.ts'
import type { Presence, PresencePeer } from '../document/presence-types.ts'
import type { DocStatus, OpenDoc, OpenOptions, Undo, UndoGestures } from '../document/types.ts'
import type { CollectionOptions, ListField, ListOptions } from '../lists/collection-types.ts'
import { gesturesOf } from './gestures.ts'
import { handleOf } from './handles.ts'
import { heldList, NOTHING, type ShownList } from './held-list.ts'
import { INERT_CLIENT_STATUS, inertDoc } from './inert.ts'
import { never } from './no-ops.ts'
import { type Getter, observe, type Reactivity, type Source } from './reactivity.ts'
import { shownIn } from './select.ts'
import { readableOf, type Selected } from './selected.ts'
import { share } from './share.ts'

/** A client, or a function that creates it. The function is called once, and never during server rendering. */
export type ClientSource = Client | (() => Client)
/** Selects a collection of documents, and filters and sorts its list. */
export type Query<S extends FieldSpecs, K extends ListField<S>> = CollectionOptions<S, K> & ListOptions<S, K>
/** The undo state of a document, with the functions that undo, redo and group edits. */
export type UndoControls = Readonly<Undo & UndoGestures>
/** Any open document, whatever its schema. */
export type WithStatus = Pick<OpenDoc, 'status' | 'onStatus'>

const clients = new WeakMap<() => Client, Client>()

export const isServer = (): boolean => !('document' in globalThis)

/** Returns the client, or undefined on a server. */
export function clientOf(source: ClientSource): Client | undefined {
  if (isServer()) return undefined
  if (typeof source !== 'function') return source
  if (!clients.has(source)) clients.set(source, source())
  return clients.get(source)
}

/** Observes `sourceOf(owner())`, creating a new source only when `owner` returns a different value. */
function follow<O, T>(reactivity: Reactivity, owner: Getter<O>, sourceOf: (owner: O) => Source<T>): Getter<T> {
  const current = reactivity.derived(owner)
  return observe(
    reactivity,
    reactivity.derived(() => sourceOf(current())),
  )
}

/** Returns a reactive getter for `read(doc)`, updated when the document becomes ready or is edited. */
export function docState<S extends FieldSpecs, T>(
  reactivity: Reactivity,
  doc: Getter<OpenDoc<S>>,
  read: (doc: OpenDoc<S>) => T,
): Getter<T> {
  return follow(reactivity, doc, (open) => ({
    read: () => read(open),
    subscribe(listener) {
      open.ready.then(listener, listener)
      return open.subscribe(listener)
    },
  }))
}

export function reactiveDoc<S extends FieldSpecs>(
  { signal, derived, effect }: Reactivity,
  client: Getter<Client | undefined>,
  id: Getter<string>,
  schema: Schema<S>,
  options: OpenOptions,
): Getter<OpenDoc<S>> {
  const { track, trigger } = signal()
  const handle = derived(() => {
    const current = client()
    return current && handleOf(current, id(), schema, options)
  })
  effect(() => {
    const held = handle()
    if (held === undefined) return
    if (!held.doc.isReady) held.doc.ready.then(trigger, trigger)
    const [unsubscribe, release] = [held.doc.access.subscribe(trigger), held.hold()]
    return () => {
      unsubscribe()
      release()
    }
  })
  return () => {
    track()
    return handle()?.doc ?? inertDoc(schema)
  }
}

export function reactiveValue<S extends FieldSpecs, T>(
  reactivity: Reactivity,
  doc: Getter<OpenDoc<S>>,
  selector: (root: RootFields<S>) => T,
): Getter<T> {
  let last: Selected<T> | undefined
  const select = (root: RootFields<S>): Selected<T> => {
    const value = selector(root)
    last = share(last, { value, shown: shownIn(value) })
    return last
  }
  // Create a new reader each time, so that the selector runs and the framework tracks the props and state it reads.
  const selected = observe(reactivity, () => new SelectorReader(readableOf(doc()), select))
  return () => selected().value
}

export function reactiveStatus(
  reactivity: Reactivity,
  owner: Getter<WithStatus | Client | undefined>,
): Getter<DocStatus | ClientStatus> {
  return follow(reactivity, owner, (current) => ({
    read: () => current?.status ?? INERT_CLIENT_STATUS,
    subscribe: (listener) => current?.onStatus(listener) ?? never(),
  }))
}

export function reactivePresence<P>(
  reactivity: Reactivity,
  doc: Getter<Pick<OpenDoc, 'presence'>>,
  mine: Getter<P | undefined>,
): Getter<readonly PresencePeer<P>[]> {
  const { derived, effect } = reactivity
  const presence = derived(() => doc().presence)
  // Serializing reads every property, so nested changes are tracked too.
  const json = derived((): string | undefined => JSON.stringify(mine()))
  const target = derived(() => (json() === undefined ? undefined : presence()))
  const publish = (to: Presence | undefined, state?: JsonValue): void =>
    to?.setPart ? to.setPart(publish, state) : to?.set(state)
  effect(() => {
    const shown = target()
    return () => publish(shown)
  })
  effect(() => void publish(target(), JSON.parse(json() ?? 'null') as JsonValue))
  return follow(reactivity, presence, (current) => ({
    read: () => [...current.others.values()] as unknown as readonly PresencePeer<P>[],
    subscribe: (listener) => current.subscribe(listener),
  }))
}

export function reactiveUndo<S extends FieldSpecs>(reactivity: Reactivity, source: Getter<OpenDoc<S>>): UndoControls {
  const { signal, derived, effect } = reactivity
  const doc = derived(source)
  // Reading `doc.undo` for the first time starts recording undo steps.
  const gestures = derived(() => gesturesOf({ undo: doc().undo }))
  effect(() => gestures().release)
  // Refresh the flags after undo and redo, because a step with no visible effect is dropped without a change event.
  const { track, trigger } = signal()
  const flag = (name: 'canUndo' | 'canRedo'): Getter<boolean> =>
    docState(reactivity, doc, ({ undo }) => {
      track()
      return undo[name]
    })
  const step = (name: 'undo' | 'redo'): boolean => {
    const isDone = doc().undo[name]()
    trigger()
    return isDone
  }
  const [canUndo, canRedo] = [flag('canUndo'), flag('canRedo')]
  return {
    get canUndo() {
      return canUndo()
    },
    get canRedo() {
      return canRedo()
    },
    undo: () => step('undo'),
    redo: () => step('redo'),
    stopGrouping: () => doc().undo.stopGrouping(),
    beginStep: () => gestures().beginStep(),
    endStep: () => gestures().endStep(),
  }
}

export function reactiveList<S extends FieldSpecs, K extends ListField<S>>(
  reactivity: Reactivity,
  client: Getter<Client | undefined>,
  prefix: Getter<string>,
  query: Getter<Query<S, K>>,
): Getter<ShownList<S, K>> {
  const empty = { read: () => NOTHING as unknown as ShownList<S, K>, subscribe: never }
  return observe(reactivity, () => {
    const current = client()
    const options = query()
    const { fields, where, sort } = options
    // Copy the query, since a list is shared and its caller may mutate reactive state in place.
    const copied = copyOf({ fields, where, sort }) as object
    return current ? heldList(current, prefix(), { ...options, ...copied }) : empty
  })
}

function copyOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copyOf)
  return isPlain(value) ? Object.fromEntries(Object.entries(value).map(([key, each]) => [key, copyOf(each)])) : value
}
