import { newActor } from '@joinery/core/system'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { createDocumentService } from '../../src/document-service.ts'

test('a policy that is a method of the options applies', async () => {
  class Options {
    store = memoryStore()
    actor = newActor('server')
    nowMs = Date.now
    newIncarnation = () => 'first'
    policy() {
      return 'closed'
    }
  }
  const service = createDocumentService(new Options())
  onTestFinished(() => service.drain())
  const put = service.put({ tenant: 'acme', node: 'ann' }, 'plan', { type: 'lww', value: 1 })
  await expect(put).rejects.toMatchObject({ code: 'PERMISSION_DENIED' })
})
