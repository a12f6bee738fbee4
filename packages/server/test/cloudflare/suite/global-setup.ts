/** Starts the workerd that all tests share. */
import type { TestProject } from 'vitest/node'
import { startWorkerd } from '../../../../test-servers/src/workerd.ts'

declare module 'vitest' {
  interface ProvidedContext {
    workerdUrl: string
  }
}

export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const entry = new URL('sites-worker.ts', import.meta.url)
  // The objects of concurrent tests share one isolate, so its memory says nothing about a single object.
  const workerd = await startWorkerd({ entry, objects: { TENANTS: 'Tenant' }, buckets: ['FILES'], memoryMb: 0 })
  project.provide('workerdUrl', workerd.url)
  return () => {
    if (process.env.JOINERY_WORKERD_LOG) process.stderr.write(workerd.log())
    return workerd.stop()
  }
}
