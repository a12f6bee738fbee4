/** Runs npm as the developer of an application would, but always with the same versions of other packages. */
import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { promisify } from 'node:util'

/** npm ignores versions published after this date, also for indirect dependencies. Advance it when you upgrade one. */
const PUBLISHED_BEFORE = '2027-01-08T10:00:00Z'

export const npmSettings = {
  npm_config_before: PUBLISHED_BEFORE,
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_fund: 'false',
  // By default, npm waits five minutes before it retries a request.
  npm_config_fetch_timeout: '60000',
}

/** Overrides for `process.env`. They also remove the settings that npm has passed on to these tests. */
export const npmVariables: Record<string, string | undefined> = {
  ...Object.fromEntries(Object.keys(process.env).flatMap((name) => (/^npm_/i.test(name) ? [[name, undefined]] : []))),
  ...npmSettings,
}

export function createProject(folder: string): void {
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${folder}/package.json`, '{"private":true,"type":"module"}')
}

export async function npmInstall(project: string, ...words: readonly string[]): Promise<void> {
  await promisify(execFile)('npm', ['install', ...words], { cwd: project, env: { ...process.env, ...npmVariables } })
}
