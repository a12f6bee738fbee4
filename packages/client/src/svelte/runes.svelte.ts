/** The only module with runes. The application's Svelte plugin compiles it, because its name ends in `.svelte.js`. */
import { untrack } from 'svelte'
import type { Reactivity } from '../binding/reactivity.ts'

export const runes: Reactivity = {
  signal() {
    let version = $state(0)
    // Opening a document can notify listeners inside `$derived`, where only untracked writes are allowed.
    return { track: () => version, trigger: () => void untrack(() => version++) }
  },
  derived(compute) {
    const value = $derived.by(compute)
    return () => value
  },
  effect(run) {
    $effect.pre(run)
  },
}
