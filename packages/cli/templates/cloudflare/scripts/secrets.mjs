/**
 * Writes random secrets to the given file unless it exists, and prints its access code. Deployments use JSON, because
 * Wrangler lets environment variables override the values of a dotenv file.
 */
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { parseEnv } from 'node:util'

const file = process.argv[2]
const isJson = file.endsWith('.json')
const random = (bytes) => randomBytes(bytes).toString('hex')

if (!existsSync(file)) {
  const secrets = { ACCESS_CODE: random(16), JOINERY_ADMIN_KEY: random(32), TOKEN_SECRET: random(32) }
  const lines = Object.entries(secrets).map(([name, value]) => `${name}=${value}\n`)
  writeFileSync(file, isJson ? JSON.stringify(secrets, null, 2) : lines.join(''), { flag: 'wx', mode: 0o600 })
}
const text = readFileSync(file, 'utf8')
const { ACCESS_CODE = '(not set)' } = isJson ? JSON.parse(text) : parseEnv(text)
process.stdout.write(`The secrets are in ${file}.\nAccess code: ${ACCESS_CODE}\n`)
