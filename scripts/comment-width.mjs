/** Fails if a comment line is wider than the code may be. The formatter does not wrap comments. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

const { lineWidth } = JSON.parse(readFileSync('biome.json', 'utf8')).formatter
const COMMENT = /^\s*(\/\/|\/\*|\* )/

const files = execFileSync('git', ['ls-files', '*.ts', '*.tsx', '*.js', '*.mjs'], { encoding: 'utf8' })
for (const file of files.trim().split('\n')) {
  for (const [i, line] of readFileSync(file, 'utf8').split('\n').entries()) {
    if (line.length <= lineWidth || !COMMENT.test(line)) continue
    console.error(`${file}:${i + 1}: the comment has ${line.length} columns; wrap it at ${lineWidth}`)
    process.exitCode = 1
  }
}
