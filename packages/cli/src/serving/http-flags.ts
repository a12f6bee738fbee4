/** The options of every command that serves an HTTP API. */
import type { Command } from 'commander'
import { collectAll } from '../options/options.ts'
import { keepAliveFlag } from './timeouts.ts'
import type { TlsOptions } from './tls.ts'

export interface HttpOptions extends TlsOptions {
  readonly addr: string
  readonly allowOrigin: readonly string[]
  readonly insecure: boolean
  /** How long idle connections stay open, in milliseconds. */
  readonly keepAlive?: number
}

export function httpFlags(command: Command, defaultAddress: string): Command {
  const withFlags = tlsFlags(
    command.option(
      '--addr <address>',
      `HOST:PORT of the HTTP API, or :PORT for all interfaces (env ADDR, default ${defaultAddress})`,
    ),
  )
    .option(
      '--allow-origin <origin>',
      'allow web pages from this origin to use the API; repeatable (env ALLOW_ORIGIN, comma-separated)',
      collectAll,
    )
    .option('--insecure', 'accept requests from other machines even without API keys (env INSECURE=true)')
  return keepAliveFlag(withFlags).configureOutput({ outputError: (text, write) => write(withAddressHint(text)) })
}

export function tlsFlags(command: Command): Command {
  return command
    .option('--tls-cert <file>', 'PEM certificate chain for HTTPS; TLS 1.3 only (env TLS_CERT)')
    .option('--tls-key <file>', 'PEM private key of that certificate (env TLS_KEY)')
}

/** Points to `--addr` from the names that other servers use, instead of to an option with a similar spelling. */
function withAddressHint(error: string): string {
  const [unknown] = /^error: unknown option '(?:-p|--port|--listen|--host|--hostname|--bind)['=].*/.exec(error) ?? []
  return unknown === undefined ? error : `${unknown}\n(Use --addr HOST:PORT, such as --addr 127.0.0.1:3000)\n`
}
