/**
 * Builds what has changed: the packages, the applications that the command serves, and then `lib/`, which is made of
 * both. It checks no types; `npm run check` does.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runIfChanged } from './build-step.mjs'
import { packages, readManifest, root } from './packages.mjs'

const APPLICATIONS = ['todo', 'pages', 'map', 'console']
const COMMON_INPUTS = ['package-lock.json', 'tsconfig.base.json', 'scripts/package']
const NOT_BUILT = /^(apps|packages)\/[^/]+\/(test|node_modules)$|\/(DESIGN\.md|\.tsbuildinfo.*)$/

/** The compiler skips unchanged projects by itself. */
async function compilePackages() {
  /** @type {{ references: { path: string }[] }} */
  const { references } = JSON.parse(readFileSync(join(root, 'tsconfig.json'), 'utf8'))
  const projects = references.map(({ path }) => path).filter((path) => path.startsWith('packages/'))
  // Applications are bundled meanwhile, so more threads or garbage collections would only add CPU time.
  const words = ['node_modules/typescript/bin/tsc', '--build', '--noCheck', '--singleThreaded', ...projects]
  const child = spawn(process.execPath, words, { cwd: root, stdio: 'inherit', env: { GOGC: '400', ...process.env } })
  const [code] = await once(child, 'exit')
  if (code !== 0) process.exit(code ?? 1)
}

/** Lists the sources of an application and of the workspaces that it depends on. @param {string} name */
function sourcesOf(name) {
  // All applications share modules or styles with `todo`.
  const workspaces = new Set([`apps/${name}`, 'apps/todo'])
  for (const workspace of workspaces) {
    const { dependencies, peerDependencies } = readManifest(join(root, workspace))
    for (const dependency of Object.keys({ ...dependencies, ...peerDependencies })) {
      if (dependency.startsWith('@joinery/')) workspaces.add(dependency.replace('@joinery', 'packages'))
    }
  }
  return [...workspaces].flatMap((workspace) =>
    readdirSync(join(root, workspace)).flatMap((entry) => (entry === 'dist' ? [] : `${workspace}/${entry}`)),
  )
}

async function bundleApplications() {
  // With any other value, Vite would bundle the development build of React.
  process.env.NODE_ENV = 'production'
  for (const name of APPLICATIONS) {
    await runIfChanged(root, {
      name,
      inputs: [...COMMON_INPUTS, ...sourcesOf(name)],
      outputs: [`packages/cli/dist/${name}`],
      ignored: NOT_BUILT,
      async run() {
        const { build } = await import('vite')
        await build({ configFile: join(root, 'apps', name, 'vite.config.ts'), logLevel: 'warn' })
      },
    })
  }
}

await Promise.all([compilePackages(), bundleApplications()])
await runIfChanged(root, {
  name: 'lib',
  inputs: [...COMMON_INPUTS, ...packages().map(({ name }) => `packages/${name}`)],
  outputs: ['lib'],
  ignored: NOT_BUILT,
  run: () => import('./assemble.mjs'),
})
