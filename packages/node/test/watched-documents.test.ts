import { expect, test, vi } from 'vitest'
import { WatchedDocuments } from '../src/watched-documents.ts'

test('unsubscribing twice does not remove a later listener', () => {
  const [watched, listener] = [new WatchedDocuments(), vi.fn()]
  const unsubscribe = watched.watch('plan', vi.fn(), undefined)
  unsubscribe()
  watched.watch('plan', listener, undefined)
  unsubscribe()
  watched.reset('plan')
  expect(listener).toHaveBeenCalledOnce()
})
