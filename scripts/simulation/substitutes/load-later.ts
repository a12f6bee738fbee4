import { scheduler } from '../runtime/scheduler.ts'

/** Makes loading a chunk take time, so that documents are edited meanwhile. */
export async function loadLater<Module>(load: () => Promise<Module>): Promise<Module> {
  await scheduler.delay(scheduler.random.below(300))
  return load()
}
