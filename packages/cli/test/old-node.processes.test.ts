/** The installed commands with a Node that reports another version. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { command, ROOT } from './joinery.ts'

const underNode = (version: string, name: string) => {
  const versions = `Object.defineProperty(process,'versions',{value:{...process.versions,node:'${version}'}})`
  const before = ['--import', `data:text/javascript,${encodeURIComponent(versions)}`]
  return command(process.execPath, [...before, join(ROOT, 'packages/cli/bin', `${name}.js`), '--version'])
}

test.each(['joinery', 'nats-kv-syncd'])('%s warns that Node is too old, and runs all the same', async (name) => {
  const printsVersion = { code: 0, stdout: expect.stringMatching(/^\d+\.\d+\.\d+\n$/) }
  for (const version of ['20.19.0', '25.9.0']) {
    const stderr = `Joinery needs Node 26 or later, and may fail on ${version}.\n`
    expect(await underNode(version, name)).toEqual({ ...printsVersion, stderr })
  }
  expect(await underNode('26.0.0', name)).toEqual({ ...printsVersion, stderr: '' })
})
