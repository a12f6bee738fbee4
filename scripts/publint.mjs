/** Checks every package as it is published, after a build. Any error or warning fails. */
import { join } from 'node:path'
import { publint } from 'publint'
import { formatMessage } from 'publint/utils'
import { writeWebPackage } from './package/web.mjs'
import { withPackedProject } from './size/packed.mjs'

/** Only bundlers resolve `#platform`, behind the field `browser`, so it does not matter whether Node would. */
const isPlatformImport = ({ code, args }) =>
  code === 'NESTED_PACKAGE_JSON_FIELD_IGNORED' &&
  args.field === 'imports' &&
  args.filePath.endsWith('lib/core/package.json')

await withPackedProject(async (project) => {
  for (const pkgDir of [join(project, 'node_modules/joinery'), writeWebPackage(join(project, 'web'))]) {
    const { messages, pkg } = await publint({ pkgDir, strict: true, pack: false })
    const problems = messages.filter((message) => message.type !== 'suggestion' && !isPlatformImport(message))
    if (problems.length > 0) process.exitCode = 1
    console.log(`publint ${pkg.name}: ${problems.length === 0 ? 'good' : `${problems.length} problems`}`)
    for (const message of messages) console.error(`  ${formatMessage(message, pkg)}`)
  }
})
