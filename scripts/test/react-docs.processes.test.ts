/**
 * TypeScript in the guides to the client, React and permissions compiles as in an application, and what the last one
 * says to print is printed.
 */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { codeBlocks } from '../vitest/guides.ts'

const run = promisify(execFile)
const root = join(import.meta.dirname, '..', '..')
let directory = ''

beforeAll(() => {
  // Inside of the package `joinery`, which finds itself by its name.
  directory = mkdtempSync(join(root, '.joinery-docs-'))
})

afterAll(() => rmSync(directory, { recursive: true, force: true }))

/** What the fragments of docs/guides/client.md take for granted. */
const given = `
import type { Spec, Text } from 'joinery'
import type { Client, LiveDoc } from 'joinery/client'
declare global {
  const client: Client
  const doc: LiveDoc<{ notes: Spec<Text> }>
  const textarea: HTMLTextAreaElement
}
`

/** What applications for React Native install, as far as the client guide uses it. */
const reactNative = `
declare module '@react-native-async-storage/async-storage' {
  const storage: {
    getItem(key: string): Promise<string | null>
    setItem(key: string, value: string): Promise<void>
    getAllKeys(): Promise<readonly string[]>
    removeItem(key: string): Promise<void>
  }
  export default storage
}
declare module 'expo-crypto' {
  export function getRandomBytes(count: number): Uint8Array
}
declare const url: string
declare const nodeId: string
`

test('every program compiles, strictly', async () => {
  const programs = ['react', 'files'].flatMap((page) => codeBlocks(`docs/guides/${page}.md`, 'tsx'))
  expect(programs.length).toBeGreaterThan(5)
  for (const page of ['client', 'files', 'modelling', 'permissions', 'react', 'rich-text']) {
    programs.push(...codeBlocks(`docs/guides/${page}.md`, 'ts'))
  }
  for (const page of ['format-1', 'rich-text']) {
    programs.push(...['ts', 'tsx'].flatMap((language) => codeBlocks(`docs/reference/${page}.md`, language)))
  }
  programs.push(given)
  for (const [i, program] of programs.entries()) {
    // Other examples import those that name their file in the first line.
    const [, name = `program-${i}.tsx`] = /^\/\/ src\/(\S+)\n/.exec(program) ?? []
    writeFileSync(join(directory, name), program)
  }
  writeFileSync(join(directory, 'react-native.d.ts'), reactNative)
  const compilerOptions = {
    target: 'es2025',
    lib: ['es2025', 'dom', 'dom.iterable'],
    module: 'esnext',
    moduleResolution: 'bundler',
    jsx: 'react-jsx',
    strict: true,
    noUncheckedIndexedAccess: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    types: [],
  }
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['*.tsx', '*.d.ts'] }))
  const compiled = run(join(root, 'node_modules', '.bin', 'tsc'), ['-p', directory])
  const { stdout } = await compiled.catch((error: { stdout: string }) => error)
  expect(stdout).toBe('')
})

test('examples import what applications install', () => {
  const pages = [
    'README.md',
    'docs/guides/client.md',
    'docs/guides/cluster.md',
    'docs/guides/encryption.md',
    'docs/guides/files.md',
    'docs/guides/library.md',
    'docs/guides/react.md',
  ]
  const programs = pages.flatMap((page) => ['js', 'ts', 'tsx'].flatMap((language) => codeBlocks(page, language)))
  expect(programs.filter((program) => program.includes("from 'joinery")).length).toBeGreaterThan(15)
  expect(programs.filter((program) => program.includes('@joinery/'))).toEqual([])
})

test('the rich text guide installs the ProseMirror peers, except the one for history', () => {
  const { peerDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const peers = Object.keys(peerDependencies).filter((name) => /^prosemirror-(?!changeset)/.test(name))
  const [install = ''] = codeBlocks('docs/guides/rich-text.md', 'sh')
  expect(install.match(/prosemirror-\S+/g)?.toSorted()).toEqual(peers.toSorted())
})

test('every program prints what the page says', async () => {
  const page = 'docs/guides/react.md'
  const programs = codeBlocks(page, 'js')
  const outputs = codeBlocks(page, 'text')
  expect(programs.length).toBeGreaterThan(0)
  expect(programs.length).toBe(outputs.length)
  for (const [i, program] of programs.entries()) {
    const file = join(directory, `program-${i}.mjs`)
    writeFileSync(file, program)
    const { stdout } = await run(process.execPath, [file])
    expect(stdout.trim()).toBe(outputs[i]?.trim())
  }
})
