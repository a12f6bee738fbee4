import { expect, test } from 'vitest'
import { parseFilesUrl } from '../src/files.ts'
import { parseStoreUrl } from '../src/url.ts'

test.each([
  'host=db password=hunter2',
  ' postgres://app:hunter2@db/app',
  '"postgres://app:hunter2@db/app"',
  's3://KEY:hunter2/x@bucket',
  's3://bucket?endpoint=ftp://app:hunter2@host',
])('the refusal of %s does not quote the secret', (text) => {
  const refusal = expect.objectContaining({
    code: 'STORE_URL_INVALID',
    message: expect.not.stringContaining('hunter2'),
  })
  expect(() => parseStoreUrl(text)).toThrow(refusal)
  expect(() => parseFilesUrl(text)).toThrow(refusal)
})
