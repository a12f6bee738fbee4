/**
 * Installs the programs that a stage of the tests needs, and names those that are still missing.
 * Usage: test-tools.mjs [--check] integration|release|soak. With `--check`, it installs nothing.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { installationAdvice, missingPrograms, requirements, stages, toolsDirectory } from '@joinery/test-servers'

/** @param {string} program */
const exists = (program) => spawnSync(program, ['--version']).error === undefined

/** @param {string[]} command @param {string} [cwd] */
function run([program, ...args], cwd) {
  console.log(program, ...args)
  execFileSync(program, args, { cwd, stdio: ['inherit', 'ignore', 'inherit'] })
}

/** @param {string[]} programs @param {string} from */
function packagesOf(programs, from) {
  const sources = programs.map((program) => requirements[program].source).filter((source) => source.from === from)
  return [...new Set(sources.flatMap(({ packages }) => packages.split(' ')))]
}

/** @param {string[]} programs */
function installFromDebian(programs) {
  const [whole, unpacked, unstable] = ['debian', 'unpacked', 'unstable'].map((from) => packagesOf(programs, from))
  const isRoot = process.getuid?.() === 0
  // The mirror of Debian unstable is found in the updated package lists.
  const count = whole.length + unpacked.length + unstable.length
  if (count === 0 || !exists('apt-get') || !(isRoot || exists('sudo'))) return
  const aptGet = [...(isRoot ? [] : ['sudo']), 'env', 'DEBIAN_FRONTEND=noninteractive', 'apt-get']
  run([...aptGet, 'update'])
  run([
    ...aptGet,
    'install',
    '--yes',
    '--no-install-recommends',
    '--no-upgrade',
    ...whole,
    ...unpacked.flatMap(librariesOf),
  ])
  for (const name of unpacked) unpack(name)
  for (const name of unstable) unpackUnstable(name)
}

/** @param {string} name of a Debian package */
function librariesOf(name) {
  const listing = execFileSync('env', ['LC_ALL=C', 'apt-cache', 'depends', name], { encoding: 'utf8' })
  return listing.match(/(?<=Depends: )lib(?!js-)\S+/g) ?? []
}

/** @param {string} name of a Debian package */
function unpack(name) {
  const download = mkdtempSync(join(tmpdir(), 'joinery-download-'))
  try {
    run(['apt-get', 'download', name], download)
    for (const file of readdirSync(download)) run(['dpkg', '--extract', file, toolsDirectory], download)
  } finally {
    rmSync(download, { recursive: true })
  }
}

/**
 * Downloads from the machine's Debian mirror, with separate package lists so that the system's stay as they are.
 * @param {string} name of a Debian package
 */
function unpackUnstable(name) {
  const query = ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian']
  const [mirror] = execFileSync('apt-get', query, { encoding: 'utf8' }).split('\n')
  if (!mirror) return
  const download = mkdtempSync(join(tmpdir(), 'joinery-download-'))
  try {
    const [sources, lists] = [join(download, 'sources.list'), join(download, 'lists')]
    writeFileSync(sources, `deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror} unstable main\n`)
    mkdirSync(lists)
    const folders = [`Etc::SourceList=${sources}`, 'Etc::SourceParts=-', `State::Lists=${lists}`, `Cache=${download}`]
    const aptGet = ['apt-get', ...folders.map((setting) => `--option=Dir::${setting}`)]
    run([...aptGet, 'update'])
    run([...aptGet, 'download', name], download)
    run(['sh', '-c', 'dpkg --extract *.deb "$0"', toolsDirectory], download)
  } finally {
    rmSync(download, { recursive: true })
  }
}

/** Installs a program from conda-forge or npm as `PROGRAM/bin/PROGRAM`. @param {string} program */
function installLocally(program) {
  const { source } = requirements[program]
  const prefix = join(toolsDirectory, program)
  if (source.from === 'conda' && exists('micromamba')) {
    run(['micromamba', 'create', '--yes', '--prefix', prefix, '--channel', 'conda-forge', source.packages])
  } else if (source.from === 'npm') {
    mkdirSync(join(prefix, 'bin'), { recursive: true })
    run(['npm', 'install', '--prefix', prefix, '--ignore-scripts', source.packages])
    // The link replaces the package's install script.
    run(['sh', '-c', `set -- ../node_modules/${source.binary} && ln -sf "$1" ${program}`], join(prefix, 'bin'))
  }
}

const { values, positionals } = parseArgs({ options: { check: { type: 'boolean' } }, allowPositionals: true })
const [stage] = positionals
if (!stages.includes(stage)) throw new Error(`expected one of ${stages.join(', ')}, got "${stage}"`)
if (!values.check) {
  installFromDebian(missingPrograms(stage))
  for (const program of missingPrograms(stage)) installLocally(program)
}
const missing = missingPrograms(stage)
if (missing.length > 0) {
  console.error(installationAdvice(missing))
  process.exitCode = 1
}
