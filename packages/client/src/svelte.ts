/** Bindings for Svelte 5.29 and later. Call them while a component initializes, and read their results' `current`. */

import type { FieldSpecs, Fields, JsonValue, RootFields, Schema } from '@joinery/core'
import { getContext, setContext } from 'svelte'
import type { ShownList } from './binding/held-list.ts'
import { nothing } from './binding/no-ops.ts'
import {
  type ClientSource,
  clientOf,
  isServer,
  type Query,
  reactiveDoc,
  reactiveList,
  reactivePresence,
  reactiveStatus,
  reactiveUndo,
  reactiveValue,
  type UndoControls,
  type WithStatus,
} from './binding/reactive.ts'
import { reactiveText } from './binding/reactive-text.ts'
import type { Getter, Reactivity } from './binding/reactivity.ts'
import type { BoundText, TextOptions } from './browser/text-binding.ts'
import type { TextElement } from './browser/text-field.ts'
import type { Client, ClientStatus } from './client/types.ts'
import type { PresencePeer } from './document/presence-types.ts'
import type { DocStatus, OpenDoc, OpenOptions } from './document/types.ts'
import type { ListField } from './lists/collection-types.ts'
import { runes } from './svelte/runes.svelte.ts'

export type { ClientSource, Query, ShownList, UndoControls }

/** A reactive value. */
export interface Current<T> {
  /** The value. Markup, `$derived` and `$effect` that read it run again when it changes. */
  readonly current: T
}

/** A constant, or a function that reads props or state. */
export type MaybeGetter<T> = T | Getter<T>

/** A document or the result of `useDoc`, or a function that returns either. */
export type DocSource<D> = MaybeGetter<D | Current<D>>

const CLIENT = Symbol('joinery')

/** The reactivity adapter. A no-op on the server, which renders once and does not compile this package's runes. */
const svelte: Reactivity = isServer()
  ? { signal: () => ({ track: nothing, trigger: nothing }), derived: (compute) => compute, effect: nothing }
  : runes

function getterOf<T>(source: MaybeGetter<T>): Getter<T> {
  return typeof source === 'function' ? (source as Getter<T>) : () => source
}

function docOf<D extends object>(source: DocSource<D>): Getter<D> {
  return () => {
    const doc = getterOf(source)()
    return 'current' in doc ? (doc.current as D) : doc
  }
}

function currentOf<T>(read: Getter<T>): Current<T> {
  return {
    get current() {
      return read()
    },
  }
}

/** Provides the client to this component and its descendants. Destroying the component does not close the client. */
export function setClient(client: ClientSource): void {
  if (!isServer()) setContext(CLIENT, client)
}

/** Returns the client from `setClient`, or undefined during server rendering. */
export function useClient(): Client | undefined {
  if (isServer()) return undefined
  const source = getContext<ClientSource | undefined>(CLIENT)
  if (source === undefined) throw new Error('no Joinery client: call setClient(client) in this component or a parent')
  return clientOf(source)
}

/**
 * Keeps a document open until shortly after the last component that uses it is destroyed. Its `isReady` and `access`
 * are reactive; use `useValue` for its content. On a server, the document is an empty placeholder that is never ready.
 *
 * @param schema must be defined outside of components. Throws `CLIENT_ARGUMENT` if `id` is open with another schema.
 */
export function useDoc<S extends FieldSpecs>(
  id: MaybeGetter<string>,
  schema: Schema<S>,
  options: OpenOptions = {},
): Current<OpenDoc<S>> {
  return currentOf(reactiveDoc(svelte, getterOf(useClient()), getterOf(id), schema, options))
}

/**
 * Selects data from a document. The selector runs again when the data, props or state that it read have changed.
 * For `{#each}`, props and `$derived`, select plain data: Svelte does not see changes inside a record or field.
 */
export function useValue<S extends FieldSpecs, T>(
  doc: DocSource<OpenDoc<S>>,
  selector: (root: RootFields<S>) => T,
): Current<T> {
  return currentOf(reactiveValue(svelte, docOf(doc), selector))
}

/** Returns the status of the client. */
export function useStatus(): Current<ClientStatus>
/** Returns the status of a document. */
export function useStatus(doc: DocSource<WithStatus>): Current<DocStatus>
export function useStatus(doc?: DocSource<WithStatus>): Current<ClientStatus | DocStatus> {
  return currentOf(reactiveStatus(svelte, doc === undefined ? getterOf(useClient()) : docOf(doc)))
}

/**
 * Returns the other clients in a document with their states.
 *
 * @param mine merged into this client's state, as JSON, until the component is destroyed.
 */
export function usePresence<P = JsonValue>(
  doc: DocSource<Pick<OpenDoc, 'presence'>>,
  mine?: MaybeGetter<P | undefined>,
): Current<readonly PresencePeer<P>[]> {
  return currentOf(reactivePresence(svelte, docOf(doc), getterOf(mine)))
}

/** Returns controls to undo and redo local changes. `canUndo` and `canRedo` are reactive unless destructured. */
export function useUndo<S extends FieldSpecs>(doc: DocSource<OpenDoc<S>>): UndoControls {
  return reactiveUndo(svelte, docOf(doc))
}

/** Returns the matching documents whose ids begin with `prefix`. Components with the same query share one list. */
export function useCollection<S extends FieldSpecs, K extends ListField<S>>(
  prefix: MaybeGetter<string>,
  query: MaybeGetter<Query<S, K>>,
): Current<ShownList<S, K>> {
  return currentOf(reactiveList(svelte, getterOf(useClient()), getterOf(prefix), getterOf(query)))
}

/**
 * Binds a text to an input or textarea: `<input {@attach title}>`. Remote edits preserve the caret and selection.
 *
 * @param select returns the text, or undefined if it does not exist. Until there is one, the field ignores typing.
 */
export function useText<S extends FieldSpecs>(
  doc: DocSource<OpenDoc<S>>,
  select: (root: Fields<S>) => BoundText | undefined,
  options?: TextOptions,
): (element: TextElement) => () => void {
  return reactiveText(svelte, docOf(doc), select, options)
}
