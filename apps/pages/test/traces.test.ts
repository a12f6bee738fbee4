import { deflateRawSync, deflateSync, gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { wordsIn } from './traces.ts'

const base64 = (bytes: Buffer) => Buffer.from(bytes.toString('base64url'))

test.each(['', 'a', 'ab', 'abc'])('finds an encoded or compressed word behind "%s"', (prefix) => {
  const text = `${prefix}marker${' and more'.repeat(20)}`
  for (const bytes of [Buffer.from(text), Buffer.from(text, 'utf16le')]) {
    for (const form of [bytes, base64(bytes), deflateRawSync(bytes), gzipSync(base64(deflateSync(base64(bytes))))]) {
      expect(wordsIn([Buffer.concat([Buffer.from(prefix), form])], ['marker', 'absent'])).toEqual(['marker'])
    }
  }
})
