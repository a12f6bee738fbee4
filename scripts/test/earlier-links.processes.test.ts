// Release test: builds the node transports of each release from the history.
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { secretAuthentication } from '../../packages/transport/src/nodes.ts'
import { tcpTransport } from '../../packages/transport/src/tcp.ts'
import { scheduler } from '../../packages/transport/test/nodes/networks.ts'
import { testPlacement } from '../../packages/transport/test/nodes/placement-cases.ts'
import { temporaryDirectory } from '../vitest/temporary-directory.ts'
import { bundleRelease } from './bundle.ts'

const ENTRY = "export * from '@joinery/transport/tcp'; export * from '@joinery/transport/nodes'"
const today = { tcpTransport, secretAuthentication }
const folder = temporaryDirectory()
const secret = randomBytes(32)
const options = { region: 'eu', cluster: 'test', listen: 'tcp://127.0.0.1:0', scheduler, randomBytes }

// These releases predate placement.
for (const release of ['ab281bc', '6d19412f']) {
  const file = join(folder, `${release}.mjs`)
  writeFileSync(file, await bundleRelease(release, ENTRY, { platform: 'node' }))
  const released: typeof today = await import(file)
  testPlacement(release, () => (node) => {
    const build = node === 'old' ? released : today
    return build.tcpTransport({ ...options, node, authentication: build.secretAuthentication(secret) })
  })
}
