/** The package manager that will install the application, and the settings that it needs. */

export interface PackageManager {
  readonly name: string
  /** Configuration files to create, as a map from file name to content. */
  readonly settings: Readonly<Record<string, string>>
}

/** pnpm requires each install script to be allowed or denied. These packages ship prebuilt and need none. */
const PNPM = `allowBuilds:
  classic-level: false
  esbuild: false
  sharp: false
  workerd: false
`

/** Disables Plug'n'Play, because TypeScript 7 resolves packages only from `node_modules`. */
const YARN = 'nodeLinker: node-modules\n'

/** Detects the package manager from `npm_config_user_agent`, such as `pnpm/12.1.0 npm/? node/v24.1.0`. */
export function packageManagerOf(userAgent: string): PackageManager {
  const [, name = 'npm', major] = /^(pnpm|yarn|bun)\/(\d+)/.exec(userAgent) ?? []
  if (name === 'pnpm') return { name, settings: { 'pnpm-workspace.yaml': PNPM } }
  // The lockfile keeps yarn from treating the application as part of a surrounding project.
  if (name === 'yarn' && major !== '1') return { name, settings: { '.yarnrc.yml': YARN, 'yarn.lock': '' } }
  return { name, settings: {} }
}
