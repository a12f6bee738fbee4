/** A cluster node that runs inside the test's process. */
import { join } from 'node:path'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { startHere } from './start-here.ts'

export const ANY_PORT = '127.0.0.1:0'

/** `file` is a free path for an inventory. */
export async function startCluster(flags: readonly string[] = ['--store', 'memory:']) {
  const directory = temporaryDirectory()
  const [file, secret] = [join(directory, 'inventory'), join(directory, 'secret')]
  await joineryHere(['node', 'keygen', '--secret', secret])
  const addresses = ['--listen', `tcp://${ANY_PORT}`, '--addr', ANY_PORT]
  const node = startHere(['cluster', 'start', '--name', 'a', '--secret', secret, ...flags, ...addresses])
  const url = await node.url()
  return { file, node, url }
}
