/** Runs Wrangler without contacting Cloudflare, GitHub or npm. Review these settings when upgrading it. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryDirectory } from './joinery.ts'

/** Returns the words to put before a command that starts Wrangler. */
export function offlineWrangler(): string[] {
  const home = temporaryDirectory()
  // After an error or a configuration warning, Wrangler checks for updates unless it has a recent result.
  const lastCheck = join(home, 'update-check/wrangler-latest.json')
  mkdirSync(dirname(lastCheck))
  writeFileSync(lastCheck, JSON.stringify({ latest: null, lastUpdate: Date.now() }))
  return [
    'env',
    // Inherits no credentials, proxies or settings.
    '-i',
    `PATH=${process.env.PATH}`,
    `HOME=${home}`,
    `TMPDIR=${home}`,
    'NO_COLOR=1',
    'npm_config_update_notifier=false',
    'CLOUDFLARE_CF_FETCH_ENABLED=false',
    'WRANGLER_HIDE_BANNER=true',
    'WRANGLER_NO_SKILLS_UPDATE_PROMPTS=true',
    'WRANGLER_SEND_ERROR_REPORTS=false',
    'WRANGLER_SEND_METRICS=false',
  ]
}
