/** The options of `joinery serve`. */
import { serviceLimits } from '@joinery/server/service-limits'
import { defaultStoreUrl } from '@joinery/storage/url'
import type { Command } from 'commander'
import { choice, logLevelFlag, wholeNumber } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { httpFlags } from '../../serving/http-flags.ts'
import { memoryFlag } from '../../serving/memory/memory-flag.ts'
import { waitFlag } from '../../serving/timeouts.ts'
import { fileFlags } from './file-flags.ts'
import { peerFlags } from './peer-flags.ts'
import type { ServeOptions } from './serve.ts'
import { tokenFlags } from './token-flags.ts'
import { traceFlags } from './trace-flags.ts'
import { webRtcFlags } from './webrtc-flags.ts'

const DEFAULT_ADDRESS = '127.0.0.1:8080'

export function addServe(program: Command, environment: Environment, done: (status: number) => void): void {
  const command = program.command('serve').description('run the sync server')
  const serve = traceFlags(fileFlags(peerFlags(tokenFlags(waitFlag(httpFlags(command, DEFAULT_ADDRESS))))))
    .option(
      '--store <url>',
      `sqlite:PATH, leveldb:DIR, postgres://USER@HOST/DATABASE or memory: (env STORE, default ${defaultStoreUrl})`,
    )
    .option('--policy <file>', 'a JavaScript module whose exported "policy" function authorizes requests (env POLICY)')
    .option('--schemas <file>', 'a module whose exported "schemas" apply to all tenants (env SCHEMAS)')
    .option('--audit <file>', 'log all permission changes to this file (env AUDIT)')
    .option('--private-webhooks', 'let webhooks call this machine and private networks (env PRIVATE_WEBHOOKS=true)')
    .option(
      '--webhook-gone <disable|retry>',
      'what a 410 response does to a webhook (env WEBHOOK_GONE, default disable)',
      (text) => choice('--webhook-gone (WEBHOOK_GONE)', text, ['disable', 'retry']),
    )
    .option('--demo', 'serve the sample application at / and create its first list (env DEMO=true)')
    .option(
      '--demo-people',
      'let users share lists in the sample application without passwords; for local use only (env DEMO_PEOPLE=true)',
    )
    .option('--console <on|off>', 'serve the operator console at /console (env SERVE_CONSOLE, default on)', (text) =>
      choice('--console (SERVE_CONSOLE)', text, ['on', 'off']),
    )
    .option(
      '--keep-history <versions>',
      `number of versions to keep per document, or "all" (env KEEP_HISTORY, default ${serviceLimits.historyVersionsMin})`,
      (text) => (text === 'all' ? Number.POSITIVE_INFINITY : wholeNumber('--keep-history (KEEP_HISTORY)', text)),
    )
    .option(
      '--keep-history-days <days>',
      'how long thinned-out checkpoints of older history are kept, or 0 for none (env KEEP_HISTORY_DAYS, default 30)',
      (text) => wholeNumber('--keep-history-days (KEEP_HISTORY_DAYS)', text),
    )
    .option(
      '--compact-every <seconds>',
      `minimum interval between compactions of a document (env COMPACT_EVERY, default ${serviceLimits.compactionMsMin / 1000})`,
      (text) => wholeNumber('--compact-every (COMPACT_EVERY)', text) * 1000,
    )
  logLevelFlag(webRtcFlags(memoryFlag(serve))).action(async (options: ServeOptions) => {
    const { serve } = await import('./serve.ts')
    done(await serve(options, environment))
  })
}
