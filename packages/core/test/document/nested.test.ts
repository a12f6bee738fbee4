// Release test: random histories take long.
import { documentTypes, testDocument } from '@joinery/testing'
import { afterEach, describe, test } from 'vitest'

// The other half of the types; see document.test.ts.
const all = Object.entries(documentTypes)

// What weak references were asked for stays until the turn ends: gigabytes, over all types in a soak.
afterEach(() => new Promise((resolve) => void setImmediate(resolve)))

for (const [name, model] of all.slice(all.length / 2)) {
  testDocument(name, { runner: { describe, test }, model, report: console.log })
}
