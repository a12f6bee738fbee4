/** Prints whether `change` is optimized before and after the last document is dropped. */
import { setImmediate as turn } from 'node:timers/promises'
import { Doc, defineSchema, SchemaDoc, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'

const isOptimized = new Function('f', 'return %ActiveTierIsTurbofan(f)')
const neverOptimize = new Function('f', '%NeverOptimizeFunction(f)')
const isCompiled = () => isOptimized(SchemaDoc.prototype.change)
const schema = defineSchema({ body: text() })

function type(count) {
  const doc = new Doc({ schema, incarnation: 'typed', actor: newActor('author') })
  for (let i = 0; i < count; i += 1) doc.change(({ body }) => body.insert(i, 'a'))
}

// Otherwise `change` could be inlined into it, and never be optimized itself.
neverOptimize(type)
for (let documents = 0; documents < 100; documents += 1) type(1_000)
const before = isCompiled()
for (let i = 0; i < 3; i += 1) {
  await turn()
  globalThis.gc()
}
type(1)
process.stdout.write(JSON.stringify({ before, after: isCompiled() }))
