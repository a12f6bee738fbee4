import { expect, it } from 'vitest'
import { defaultDeviceName } from '../../src/encrypted/identity/device-name.ts'

it.each([
  ['Edge on Windows', 'Mozilla/5.0 (Windows NT 10.0; Win64; x64) Chrome/130.0.0.0 Safari/537.36 Edg/130.0.0.0'],
  ['Chrome on Android', 'Mozilla/5.0 (Linux; Android 10; K) Chrome/130.0.0.0 Mobile Safari/537.36'],
  ['Safari on iPhone', 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) Version/18.0 Safari/604.1'],
  ['Firefox on macOS', 'Mozilla/5.0 (Macintosh; Intel Mac OS X 10.15; rv:132.0) Gecko/20100101 Firefox/132.0'],
  ['laptop', 'Node.js/22'],
])('names a device %s', (name, userAgent) => {
  expect(defaultDeviceName('laptop', userAgent)).toBe(name)
})
