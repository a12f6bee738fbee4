/** Checks every package as it is published, after a build. Any error or warning fails. */
import { join } from 'node:path'
import { publint } from 'publint'
import { formatMessage } from 'publint/utils'
import { writeWebPackage } from './package/web.mjs'
import { withPackedProject } from './size/packed.mjs'

await withPackedProject(async (project) => {
  for (const pkgDir of [join(project, 'node_modules/joinery'), writeWebPackage(join(project, 'web'))]) {
    const { messages, pkg } = await publint({ pkgDir, strict: true, pack: false })
    const problems = messages.filter(({ type }) => type !== 'suggestion')
    if (problems.length > 0) process.exitCode = 1
    console.log(`publint ${pkg.name}: ${problems.length === 0 ? 'good' : `${problems.length} problems`}`)
    for (const message of messages) console.error(`  ${formatMessage(message, pkg)}`)
  }
})
