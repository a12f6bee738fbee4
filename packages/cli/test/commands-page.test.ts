/** Generates the reference of commands from their help texts. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, ROOT } from './joinery.ts'

const PAGE = join(ROOT, 'docs/reference/commands.md')
const INTRO = `# Commands

Generated from \`--help\` by \`JOINERY_UPDATE_DOCS=1 npx vitest run commands-page\`. Options take precedence over environment variables.
`

/** Returns the section of a command, followed by those of its subcommands. */
async function sections(command: readonly string[]): Promise<string[]> {
  const { stdout: help, code } = await joineryHere([...command, '--help'])
  expect(code).toBe(0)
  const listing = /^Commands:\n((?: {2}.*\n)+)/m.exec(help)?.[1] ?? ''
  const names = listing.match(/(?<=^ {2})(?!help\b)[\w-]+/gm) ?? []
  const below = await Promise.all(names.map((name) => sections([...command, name])))
  const heading = [command.length > 1 ? '###' : '##', 'joinery', ...command].join(' ')
  return [`${heading}\n\n\`\`\`text\n${help.trim()}\n\`\`\`\n`, ...below.flat()]
}

test('docs/reference/commands.md has the help of every command (JOINERY_UPDATE_DOCS=1 writes it)', async () => {
  const expected = [INTRO, ...(await sections([]))].join('\n')
  expect(expected).toContain('### joinery keys create')
  if (process.env.JOINERY_UPDATE_DOCS) writeFileSync(PAGE, expected)
  expect(readFileSync(PAGE, 'utf8')).toBe(expected)
})
