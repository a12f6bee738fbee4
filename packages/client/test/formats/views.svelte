<script>
import { useValue } from '../../src/svelte.ts'
import { selectors } from './selectors.ts'

const { doc } = $props()
const values = selectors.map((selector) => useValue(() => doc, selector))
</script>

{#each values as value}<span>{JSON.stringify(value.current)}</span>{/each}
