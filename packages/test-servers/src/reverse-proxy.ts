/** Runs nginx or Caddy as a reverse proxy on a free loopback port, with the configuration from `deploy/server/`. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { installed } from './installed.ts'
import { freePort } from './ports.ts'
import { startProgram } from './programs.ts'
import { selfSigned } from './self-signed.ts'

export interface ReverseProxy {
  /** The proxy's `https:` URL. Its certificate is self-signed. */
  readonly url: string
  /** Stops the proxy and removes its files. */
  remove(): Promise<void>
}

interface Ports {
  readonly proxy: number
  readonly server: number
}

interface Kind {
  readonly args: readonly string[]
  /** Returns the shipped configuration, adapted to the given ports. */
  readonly config: (ports: Ports) => string
}

const kinds: Readonly<Record<'nginx' | 'caddy', Kind>> = {
  nginx: { args: ['-p', '.', '-c', 'config', '-e', 'stderr'], config: nginxConfig },
  caddy: {
    args: ['run', '--config', 'config', '--adapter', 'caddyfile'],
    config: caddyConfig,
  },
}

/** Cuts nginx's default timeouts from 60 s to 1 s, so tests can verify that the shipped file overrides them. */
function nginxConfig({ proxy, server }: Ports): string {
  const site = shipped('nginx.conf', {
    'listen 443': `listen 127.0.0.1:${proxy}`,
    'server 127.0.0.1:8080': `server 127.0.0.1:${server}`,
    '/etc/ssl/joinery/fullchain.pem': 'cert.pem',
    '/etc/ssl/joinery/privkey.pem': 'key.pem',
  })
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path temp;`)
  const defaults = ['access_log off;', 'proxy_read_timeout 1s;', 'proxy_send_timeout 1s;', ...folders].join('\n')
  return `daemon off;\nmaster_process off;\npid pid;\nevents {}\nhttp {\n${defaults}\n${site}}\n`
}

function caddyConfig({ proxy, server }: Ports): string {
  const site = shipped('Caddyfile', {
    'sync.example.com {': `https://127.0.0.1:${proxy} {\n\ttls cert.pem key.pem`,
    '127.0.0.1:8080': `127.0.0.1:${server}`,
  })
  return `{\n\tadmin off\n\tauto_https disable_redirects\n}\n${site}`
}

/** Reads a shipped configuration file and applies replacements. Throws if a search string is not found. */
function shipped(name: string, changes: Readonly<Record<string, string>>): string {
  const path = fileURLToPath(new URL(`../../../deploy/server/${name}`, import.meta.url))
  return Object.entries(changes).reduce(
    (text, [from, to]) => {
      if (!text.includes(from)) throw new Error(`${path} does not contain ${JSON.stringify(from)}`)
      return text.replaceAll(from, to)
    },
    readFileSync(path, 'utf8'),
  )
}

/** Starts a proxy in front of a local server. Throws with installation advice if the program is missing. */
export async function startReverseProxy(name: 'nginx' | 'caddy', serverPort: number): Promise<ReverseProxy> {
  const { args, config } = kinds[name]
  const program = installed(name)
  const port = await freePort()
  const { cert, key } = selfSigned()
  const directory = mkdtempSync(join(tmpdir(), `joinery-${name}-`))
  const files = { 'cert.pem': cert, 'key.pem': key, config: config({ proxy: port, server: serverPort }) }
  for (const [file, content] of Object.entries(files)) writeFileSync(join(directory, file), content)
  const env = { ...process.env, HOME: directory, XDG_DATA_HOME: directory, XDG_CONFIG_HOME: directory }
  const remove = await startProgram(program, args, { directory, port, env })
  return { url: `https://127.0.0.1:${port}`, remove }
}
