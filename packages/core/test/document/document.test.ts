// Integration test: takes several seconds.
import { documentTypes, testDocument } from '@joinery/testing'
import { afterEach, describe, test } from 'vitest'

// Two files share the types, so that they run side by side.
const all = Object.entries(documentTypes)

// What weak references were asked for stays until the turn ends: gigabytes, over all types in a soak.
afterEach(() => new Promise((resolve) => void setImmediate(resolve)))

for (const [name, model] of all.slice(0, all.length / 2)) {
  testDocument(name, { runner: { describe, test }, model, report: console.log })
}
