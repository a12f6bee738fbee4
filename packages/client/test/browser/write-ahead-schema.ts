import { defineMigration, defineSchema, list, text } from '@joinery/core'

export const schema = defineSchema({ items: list<string>() })
export const nextSchema = defineSchema({ items: list<string>(), title: text() })
defineMigration({ name: 'title', from: schema, to: nextSchema }, ({ title }) => {
  title.insert(0, 'Untitled')
})
