/** Preloaded into a measured process. On SIGUSR2 it frees memory as V8 does when idle, and then prints a line. */
import { Session } from 'node:inspector/promises'

process.on('SIGUSR2', async () => {
  const session = new Session()
  session.connect()
  await session.post('HeapProfiler.collectGarbage')
  session.disconnect()
  process.stdout.write('collected\n')
})
