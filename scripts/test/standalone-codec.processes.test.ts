/** `Text` and `Struct` get their codec from a call that bundlers may drop, so it is tested in a bundle. */
import { expect, test } from 'vitest'
import { root } from '../package/packages.mjs'
import { bundle } from './bundle.ts'

async function run(names: string, program: string): Promise<unknown> {
  const code = await bundle(
    root,
    `import { SchemaDoc, defineSchema, text, ${names} } from '@joinery/core'
    import { newActor } from '@joinery/core/system'
    const actor = newActor('a')
    const doc = new SchemaDoc({ schema: defineSchema({ body: text() }), actor, incarnation: 'one' })
    ${program}`,
    { minify: true },
  )
  return new Promise((answer) => new Function('answer', code)(answer))
}

test('the exported classes stand alone, and are those of documents', async () => {
  const program = `
    const alone = new Text(actor)
    alone.append('hello')
    new Struct(actor).join(new Struct(actor).encode())
    answer([Text.decode(alone.encode(), actor).toString(), doc.root.body.constructor === Text])`
  expect(await run('Struct, Text', program)).toEqual(['hello', true])
})

test('without them, a field still explains why it cannot be encoded', async () => {
  await expect(run('', 'doc.root.body.encode()')).rejects.toMatchObject({ code: 'CORE_NOT_IN_CHANGE' })
})
