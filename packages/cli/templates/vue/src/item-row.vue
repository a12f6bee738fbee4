<script setup lang="ts">
import { useDoc, useText } from 'joinery/client/vue'
import { type Item, itemOf, removeItem, schema } from './list.ts'

const { id, name, done } = defineProps<Item>()
// Any component can use the document; it is opened only once.
const doc = useDoc('list', schema)
const text = useText(doc, (list) => itemOf(list, id)?.name)
const toggle = () => doc.value.change((list) => itemOf(list, id)?.done.set(!done))
const remove = () => doc.value.change((list) => removeItem(list, id))
</script>

<template>
  <li>
    <input type="checkbox" :aria-label="name" :checked="done" @change="toggle" />
    <input :ref="text" aria-label="Item" autocomplete="off" />
    <button type="button" :aria-label="`Remove ${name}`" @click="remove">×</button>
  </li>
</template>
