/** Composables for Vue 3.5 and later. Arguments may be values, refs or getters, and results are read-only refs. */

import type { FieldSpecs, Fields, JsonValue, RootFields, Schema } from '@joinery/core'
import {
  computed,
  getCurrentInstance,
  type InjectionKey,
  inject,
  type MaybeRefOrGetter,
  onActivated,
  onDeactivated,
  onMounted,
  type Plugin,
  type Ref,
  shallowRef,
  toRef,
  toValue,
  triggerRef,
  watchEffect,
} from 'vue'
import type { ShownList } from './binding/held-list.ts'
import {
  type ClientSource,
  clientOf,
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

export type { ClientSource, Query, ShownList, UndoControls }

/** A Vue ref whose `value` cannot be assigned. */
type ReadonlyRef<T> = Readonly<Ref<T>>

const CLIENT: InjectionKey<ClientSource> = Symbol('joinery')

const vue: Reactivity = {
  signal() {
    const ref = shallowRef()
    return { track: () => ref.value, trigger: () => triggerRef(ref) }
  },
  derived: (compute) => getterOf(computed(compute)),
  effect(run) {
    watchEffect((onCleanup) => {
      const cleanup = run()
      if (cleanup) onCleanup(cleanup)
    })
  },
}

function getterOf<T>(source: MaybeRefOrGetter<T>): Getter<T> {
  return () => toValue(source)
}

/** Returns a ref that is false while `<KeepAlive>` hides the component. */
function useActive(): ReadonlyRef<boolean> {
  const isActive = shallowRef(true)
  const setTo = (value: boolean) => (): void => {
    isActive.value = value
  }
  if (getCurrentInstance()) {
    onActivated(setTo(true))
    onDeactivated(setTo(false))
  }
  return isActive
}

/** Returns a plugin that provides the client: `app.use(joinery(client))`. Unmounting does not close the client. */
export function joinery(client: ClientSource): Plugin {
  return (app) => app.provide(CLIENT, client)
}

/** Returns the application's client, which is undefined during server rendering and hydration. */
export function useClient(): ReadonlyRef<Client | undefined> {
  const source = inject(CLIENT, undefined)
  if (source === undefined) {
    throw new Error('no Joinery client: call app.use(joinery(client)), and use composables only during setup')
  }
  // A component has an element during setup only if it is being hydrated.
  const isHydrating = shallowRef(Boolean(getCurrentInstance()?.vnode.el))
  if (isHydrating.value) {
    onMounted(() => {
      isHydrating.value = false
    })
  }
  return toRef(() => (isHydrating.value ? undefined : clientOf(source)))
}

/**
 * Keeps a document open until shortly after the last component that uses it is destroyed. Its `isReady` and `access`
 * are reactive; use `useValue` for its content. On a server, the document is an empty placeholder that is never ready.
 *
 * @param schema must be defined outside of components. Throws `CLIENT_ARGUMENT` if `id` is open with another schema.
 */
export function useDoc<S extends FieldSpecs>(
  id: MaybeRefOrGetter<string>,
  schema: Schema<S>,
  options: OpenOptions = {},
): ReadonlyRef<OpenDoc<S>> {
  return toRef(reactiveDoc(vue, getterOf(useClient()), getterOf(id), schema, options))
}

/** Selects data from a document. The selector runs again when the data, props or state that it read have changed. */
export function useValue<S extends FieldSpecs, T>(
  doc: MaybeRefOrGetter<OpenDoc<S>>,
  selector: (root: RootFields<S>) => T,
): ReadonlyRef<T> {
  return toRef(reactiveValue(vue, getterOf(doc), selector))
}

/** Returns the status of the client. */
export function useStatus(): ReadonlyRef<ClientStatus>
/** Returns the status of a document. */
export function useStatus(doc: MaybeRefOrGetter<WithStatus>): ReadonlyRef<DocStatus>
export function useStatus(doc?: MaybeRefOrGetter<WithStatus>): ReadonlyRef<ClientStatus | DocStatus> {
  return toRef(reactiveStatus(vue, doc === undefined ? getterOf(useClient()) : getterOf(doc)))
}

/**
 * Returns the other clients in a document with their states.
 *
 * @param mine merged into this client's state, as JSON, until the component is destroyed.
 */
export function usePresence<P = JsonValue>(
  doc: MaybeRefOrGetter<Pick<OpenDoc, 'presence'>>,
  mine?: MaybeRefOrGetter<P | undefined>,
): ReadonlyRef<readonly PresencePeer<P>[]> {
  const isActive = useActive()
  return toRef(reactivePresence(vue, getterOf(doc), () => (isActive.value ? toValue(mine) : undefined)))
}

/** Returns controls to undo and redo local changes. `canUndo` and `canRedo` are reactive unless destructured. */
export function useUndo<S extends FieldSpecs>(doc: MaybeRefOrGetter<OpenDoc<S>>): UndoControls {
  return reactiveUndo(vue, getterOf(doc))
}

/** Returns the matching documents whose ids begin with `prefix`. Components with the same query share one list. */
export function useCollection<S extends FieldSpecs, K extends ListField<S>>(
  prefix: MaybeRefOrGetter<string>,
  query: MaybeRefOrGetter<Query<S, K>>,
): ReadonlyRef<ShownList<S, K>> {
  return toRef(reactiveList(vue, getterOf(useClient()), getterOf(prefix), getterOf(query)))
}

/**
 * Binds a text to an input or textarea: `<input :ref="title">`. Remote edits preserve the caret and selection.
 *
 * @param select returns the text, or undefined if it does not exist. Until there is one, the field ignores typing.
 */
export function useText<S extends FieldSpecs>(
  doc: MaybeRefOrGetter<OpenDoc<S>>,
  select: (root: Fields<S>) => BoundText | undefined,
  options?: TextOptions,
): (element: object | null) => void {
  const bind = reactiveText(vue, getterOf(doc), select, options)
  const field = shallowRef<TextElement | null>(null)
  const isActive = useActive()
  vue.effect(() => (field.value && isActive.value ? bind(field.value) : undefined))
  return (element) => {
    if (element !== null && !('setSelectionRange' in element)) {
      throw new TypeError('useText() must be the ref of an <input> or <textarea> element')
    }
    field.value = element as TextElement | null
  }
}
