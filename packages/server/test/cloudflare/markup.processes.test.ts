import { expect, test } from 'vitest'
import { startTenants } from './tenants.ts'

const prosemirror = { type: 'doc', content: [{ type: 'paragraph', content: [{ type: 'text', text: 'Hello' }] }] }

test('Markdown and HTML need the option `markup`, and ProseMirror JSON does not', async () => {
  const { call } = await startTenants()
  const json = async (...request: Parameters<typeof call>) => (await call(...request)).json()
  const write = (tenant: string, content: object) =>
    json('POST', `${tenant}/v1/docs/a/ops`, {
      type: 'doc',
      ops: [{ path: ['body'], of: 'richtext', type: 'set', ...content }],
    })
  const read = (tenant: string, format: string) =>
    json('GET', `${tenant}/v1/docs/a/richtext?path=body&format=${format}`)
  for (const tenant of ['acme', 'plain']) {
    await json('PUT', `${tenant}/v1/docs/a`, { type: 'doc', value: {} })
    expect(await write(tenant, { prosemirror })).not.toHaveProperty('detail')
  }
  expect(await write('acme', { markdown: '# Title' })).not.toHaveProperty('detail')
  expect(await read('acme', 'html')).toMatchObject({ value: expect.stringContaining('<h1>Title</h1>') })

  const refusal = { code: 'VALUE_INVALID', advice: expect.stringContaining('joinery/cloudflare/markup') }
  for (const format of ['markdown', 'html']) {
    expect(await write('plain', { [format]: 'Other' })).toMatchObject(refusal)
    expect(await read('plain', format)).toMatchObject(refusal)
  }
  expect(await read('plain', 'prosemirror')).toMatchObject({ value: prosemirror })
})
