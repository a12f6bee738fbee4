/** The programs that tests need besides Node: which tests need them, where they come from, and where they are. */
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The directory into which `make test-tools` puts programs that are not installed system-wide. */
export const toolsDirectory: string = fileURLToPath(new URL('../../../.joinery-tools', import.meta.url))

export type Source =
  | { readonly from: 'debian'; readonly packages: string }
  /** A Debian package that is only unpacked, so that it starts no service. */
  | { readonly from: 'unpacked'; readonly packages: string }
  /** A single program from Debian's unstable suite, for which the stable suites are too old. */
  | { readonly from: 'unstable'; readonly packages: string }
  | { readonly from: 'conda'; readonly packages: string }
  /** `binary` is a pattern below `node_modules`. */
  | { readonly from: 'npm'; readonly packages: string; readonly binary: string }

/** Each stage also needs the programs of those before it. */
export const stages = ['integration', 'release', 'soak'] as const

export type Stage = (typeof stages)[number]

export interface Requirement {
  readonly stage: Stage
  readonly source: Source
  /** The Homebrew formula or cask. */
  readonly brew?: string
  /** Other names and absolute paths of the program. */
  readonly aliases?: readonly string[]
  /** The oldest usable version. Older copies of the program are passed over. */
  readonly minimum?: string
}

const debian = (packages: string): Source => ({ from: 'debian', packages })
const unpacked = (packages: string): Source => ({ from: 'unpacked', packages })
const macApplication = (name: string, program = name): string => `/Applications/${name}.app/Contents/MacOS/${program}`

/** workerd is not listed, because `npm ci` installs it. */
export const requirements: Readonly<Record<string, Requirement>> = {
  initdb: { stage: 'integration', source: debian('postgresql'), brew: 'postgresql@17', aliases: postgresPaths() },
  'nats-server': {
    stage: 'integration',
    source: { from: 'unstable', packages: 'nats-server' },
    brew: 'nats-server',
    minimum: '2.11',
  },
  mosquitto: { stage: 'integration', source: unpacked('mosquitto'), brew: 'mosquitto' },
  mosquitto_passwd: { stage: 'integration', source: unpacked('mosquitto'), brew: 'mosquitto' },
  chromium: {
    stage: 'integration',
    source: debian('chromium'),
    brew: 'chromium',
    aliases: [
      'chromium-browser',
      'google-chrome',
      'google-chrome-stable',
      macApplication('Chromium'),
      macApplication('Google Chrome'),
    ],
  },
  curl: { stage: 'integration', source: debian('curl'), brew: 'curl' },
  git: { stage: 'integration', source: debian('git'), brew: 'git' },
  python3: { stage: 'integration', source: debian('python3'), brew: 'python' },
  firefox: {
    stage: 'release',
    source: debian('firefox-esr'),
    brew: 'firefox',
    aliases: ['firefox-esr', macApplication('Firefox', 'firefox')],
  },
  WebKitWebDriver: { stage: 'release', source: debian('webkit2gtk-driver gir1.2-webkit2-4.1 python3-gi') },
  Xvfb: { stage: 'release', source: debian('xvfb') },
  ip: { stage: 'release', source: debian('iproute2') },
  ogr2ogr: { stage: 'release', source: debian('gdal-bin'), brew: 'gdal' },
  pgbouncer: { stage: 'release', source: debian('pgbouncer'), brew: 'pgbouncer' },
  promtool: { stage: 'release', source: unpacked('prometheus'), brew: 'prometheus' },
  turnserver: { stage: 'release', source: unpacked('coturn'), brew: 'coturn' },
  serf: { stage: 'integration', source: unpacked('serf') },
  nginx: { stage: 'release', source: unpacked('nginx'), brew: 'nginx' },
  caddy: { stage: 'release', source: unpacked('caddy'), brew: 'caddy' },
  weed: { stage: 'release', source: { from: 'conda', packages: 'seaweedfs' }, brew: 'seaweedfs' },
  bun: { stage: 'release', source: { from: 'npm', packages: 'bun@1.5.0', binary: '@oven/*/bin/bun' } },
  deno: { stage: 'release', source: { from: 'npm', packages: 'deno@2.9.10', binary: '@deno/*/deno' } },
  jmeter: { stage: 'soak', source: debian('jmeter jmeter-http'), brew: 'jmeter' },
  javac: { stage: 'soak', source: debian('default-jdk-headless'), brew: 'openjdk' },
}

/** Debian does not put PostgreSQL's programs on the `PATH`. */
function postgresPaths(): string[] {
  const base = '/usr/lib/postgresql'
  const versions = existsSync(base) ? readdirSync(base).sort((a, b) => Number(b) - Number(a)) : []
  const folders = [process.env.JOINERY_POSTGRES_BIN ?? [], versions.map((version) => join(base, version, 'bin'))]
  return folders.flat().map((folder) => join(folder, 'initdb'))
}

const variableOf = (program: string): string => `JOINERY_${program.toUpperCase().replaceAll('-', '_')}`

/** If the program's environment variable is set, looks only there. */
function find(program: string): string | undefined {
  const named = process.env[variableOf(program)]
  const own = ['usr/bin', 'usr/sbin', `${program}/bin`].map((folder) => join(toolsDirectory, folder))
  const folders = [...own, ...(process.env.PATH ?? '').split(':').filter(Boolean), '/usr/sbin']
  const names = named ? [named] : [...(requirements[program]?.aliases ?? []), program]
  return names
    .flatMap((name) => (name.includes('/') ? name : folders.map((folder) => join(folder, name))))
    .find((path) => existsSync(path) && isRecent(path, requirements[program]?.minimum))
}

function isRecent(path: string, minimum: string | undefined): boolean {
  if (minimum === undefined) return true
  const [version = '0'] = /\d+\.\d+/.exec(spawnSync(path, ['--version'], { encoding: 'utf8' }).stdout) ?? []
  return version.localeCompare(minimum, 'en', { numeric: true }) >= 0
}

/** Returns the path of a program. Throws with installation advice if it is missing. */
export function installed(program: string): string {
  const path = find(program)
  if (path === undefined) throw new Error(installationAdvice([program]))
  return path
}

export function missingPrograms(stage: Stage): string[] {
  return Object.entries(requirements)
    .filter(([program, needed]) => stages.indexOf(needed.stage) <= stages.indexOf(stage) && find(program) === undefined)
    .map(([program]) => program)
}

export function installationAdvice(programs: readonly string[]): string {
  const origins = {
    debian: 'Debian',
    unpacked: 'Debian',
    unstable: 'Debian unstable',
    conda: 'conda-forge',
    npm: 'npm',
  }
  const rows = programs.map((program) => {
    const { source, brew, minimum } = requirements[program]!
    const homebrew = brew === undefined ? '' : `; Homebrew: ${brew}`
    const name = minimum === undefined ? program : `${program} ${minimum} or later`
    return `  ${name} (${origins[source.from]}: ${source.packages}${homebrew}), or set ${variableOf(program)} to its path`
  })
  return ['These programs are missing. On Debian, "make test-tools" installs them.', ...rows].join('\n')
}
