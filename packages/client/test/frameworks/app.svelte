<script>
import { setClient } from '../../src/svelte.ts'
import Board from './board.svelte'
import { client } from './fixture.ts'

const view = $state({ id: 'a', index: 0, key: 1, me: { name: 'Ann' }, where: { label: 'a' } })
Object.assign(globalThis, { view })
setClient(client)
</script>

{#if view.key > 0 && !view.isHidden}
  {#key view.key}
    <Board {view} />
  {/key}
{/if}
