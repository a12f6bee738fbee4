<script setup lang="ts">
import { useDoc, usePresence, useStatus, useText, useValue } from 'joinery/client/vue'
import { ref } from 'vue'
import ItemRow from './item-row.vue'
import { addItem, itemsOf, schema } from './list.ts'
import { me } from './person.ts'
import { describeStatus } from './status.ts'

const doc = useDoc('list', schema)
const title = useText(doc, (list) => list.title)
const items = useValue(doc, itemsOf)
const others = usePresence(doc, me)
const status = useStatus(doc)
const clientStatus = useStatus()
const name = ref('')

function add() {
  if (name.value !== '') doc.value.change((list) => addItem(list, name.value))
  name.value = ''
}
</script>

<template>
  <main>
    <header>
      <input :ref="title" class="title" aria-label="Title" placeholder="Untitled list" autocomplete="off" />
      <ul class="people" aria-label="Who is here">
        <li :style="{ borderColor: me.colour }">{{ me.name }} (you)</li>
        <li v-for="{ session, state } in others" :key="session" :style="{ borderColor: state.colour }">
          {{ state.name }}
        </li>
      </ul>
    </header>
    <ul class="items" aria-label="Items">
      <ItemRow v-for="item in items" :key="item.id" v-bind="item" />
    </ul>
    <p>Open this page in a second window, then add something. A private window counts as another person.</p>
    <form @submit.prevent="add">
      <input v-model.trim="name" aria-label="New item" placeholder="Add an item" :readonly="!doc.isReady" />
      <button type="submit">Add</button>
    </form>
    <p role="alert">{{ clientStatus.storage.warning }}</p>
    <footer role="status" :data-connection="status.connection" :title="clientStatus.lastError?.message">
      {{ describeStatus(status) }}
    </footer>
  </main>
</template>
