/** Attributes of documents, of which some are in lists. */
import { expect, test } from 'vitest'
import {
  currentListing,
  documentAttributes,
  isSameButListing,
  listingOf,
  writeDocumentAttributes,
} from '../../src/documents/attributes.ts'

const plain = { type: 'doc', base: 3, access: { 'user:anna': 'owner' } } as const
const fields = { title: 'ends with ,"last":true}}', size: 3, due: null }

test('are the same with and without what lists show', () => {
  const [one, other] = [writeDocumentAttributes(plain), writeDocumentAttributes(plain, { fields })]
  expect(documentAttributes({ attributes: other })).toBe(documentAttributes({ attributes: one }))
  expect(isSameButListing({ attributes: one }, { attributes: other })).toBe(true)
  expect(listingOf({ attributes: one })).toBeUndefined()
  expect(listingOf({ attributes: other })?.fields).toEqual(fields)
})

test('show fields of the present version only, where several servers write', () => {
  const attributes = writeDocumentAttributes(plain, { fields, format: 2, at: 7 })
  expect(currentListing({ attributes, version: 7 })).toEqual(fields)
  expect(currentListing({ attributes, version: 8 })).toBeUndefined()
})

test('lack the empty fields of format 1, which may be arrays or paths', () => {
  const attributes = writeDocumentAttributes(plain, { fields })
  expect(currentListing({ attributes, version: 7 })).toEqual({ title: fields.title, size: 3 })
})

test('keep what a server of an earlier release has added', () => {
  const before = JSON.parse(writeDocumentAttributes({ type: 'doc', base: 3 }, { fields })) as object
  const attributes = JSON.stringify({ ...before, access: plain.access })
  expect(documentAttributes({ attributes })).toEqual(plain)
  // It may have changed the document as well.
  expect(listingOf({ attributes })).toBeUndefined()
})
