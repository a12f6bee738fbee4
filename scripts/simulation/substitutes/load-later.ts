import { scheduler } from '../runtime/scheduler.ts'

/** Makes loading a chunk take time, so that a lazy client is edited before its backend arrives. */
export async function loadLater<Module>(load: () => Promise<Module>): Promise<Module> {
  await scheduler.delay(scheduler.random.below(300))
  return load()
}
