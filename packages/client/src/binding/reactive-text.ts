/** Text fields for the Vue and Svelte bindings. */
import type { FieldSpecs, Fields } from '@joinery/core'
import { keepFocus } from '../browser/keep-focus.ts'
import { type BoundText, bindText, type TextOptions } from '../browser/text-binding.ts'
import type { TextElement } from '../browser/text-field.ts'
import type { OpenDoc } from '../document/types.ts'
import { docState } from './reactive.ts'
import type { Getter, Reactivity } from './reactivity.ts'

/** Returns a function that binds an element and returns its cleanup. Call that function inside an effect. */
export function reactiveText<S extends FieldSpecs>(
  reactivity: Reactivity,
  source: Getter<OpenDoc<S>>,
  select: (root: Fields<S>) => BoundText | undefined,
  options: TextOptions | undefined,
): (element: TextElement) => () => void {
  const doc = reactivity.derived(source)
  // Rebind only when `select` returns a different object, since rebinding interrupts an IME composition.
  const text = docState(reactivity, doc, ({ isReady, root }) => (isReady ? select(root) : undefined))
  // Deferred, because a field can lose the focus during rendering, when Svelte forbids changes of state.
  const onSelect: TextOptions['onSelect'] = (selection) => queueMicrotask(() => options?.onSelect?.(selection))
  return (element) => {
    let bound = text()
    if (bound === undefined) return blockInput(element)
    const unbind = bindText(element, doc(), () => bound, { ...options, onSelect })
    const releaseFocus = keepFocus(element)
    let isReplaced = false
    const unsubscribe = doc().subscribe(() => {
      isReplaced = text() !== bound
    })
    return () => {
      unsubscribe()
      releaseFocus()
      // Unbinding commits any IME composition, which could restore a deleted text field. Clear `bound` first.
      if (isReplaced) bound = undefined
      unbind()
    }
  }
}

/** Clears the element and blocks typing. */
function blockInput(element: TextElement): () => void {
  const block = (event: Event): void => event.preventDefault()
  element.value = ''
  element.addEventListener('beforeinput', block)
  return () => element.removeEventListener('beforeinput', block)
}
