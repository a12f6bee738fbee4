/** Runs `joinery node` processes, each with a folder of its own. */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { nodeControlClient, rosterControlClient } from '@joinery/node/control'
import { joineryCommand } from '@joinery/test-servers'
import { joineryHere, spawnCommand, temporaryDirectory } from './joinery.ts'

/** Returns a function that starts a node. All nodes join the first one, which cannot be restarted. */
export async function nodeStarter() {
  const root = temporaryDirectory()
  const secret = join(root, 'secret')
  await joineryHere(['node', 'keygen', '--secret', secret])
  let seed: string | undefined
  return async (name: string, region: string, { kind = 'sqlite' } = {}) => {
    const folder = join(root, name)
    mkdirSync(folder, { recursive: true })
    const control = join(root, `${name}.control`)
    const flags = ['--name', name, '--region', region, '--store', `${kind}:${join(folder, 'store')}`]
    const variables = {
      SECRET_FILE: secret,
      CONTROL: control,
      LISTEN: 'tcp://127.0.0.1:0',
      JOIN: seed ?? '',
      NODE_HTTP: '127.0.0.1:0',
    }
    const { child, exited, says } = spawnCommand(
      process.execPath,
      [joineryCommand(), 'node', 'start', ...flags],
      variables,
    )
    let banner = ''
    child.stdout?.on('data', (data) => {
      banner += data
    })
    await says(/is listening on/)
    const client = nodeControlClient(control)
    seed ??= (await client.status()).address
    return {
      ...client,
      says,
      hasSynced: async () => (await rosterControlClient(control).status())?.state === 'synced',
      exited,
      url: /console +(\S+)/.exec(banner)?.[1] ?? '',
      run: (...args: string[]) => joineryHere(['node', ...args, '--control', control]),
      files: () => contentOf(folder),
      async kill() {
        child.kill('SIGKILL')
        await exited
      },
    }
  }
}

function contentOf(folder: string): string {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  return files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1')).join('')
}
