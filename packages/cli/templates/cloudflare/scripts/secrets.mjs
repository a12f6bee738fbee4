/** Writes random secrets to the given file unless it exists, and prints its access code. */
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { parseEnv } from 'node:util'

const file = process.argv[2]
const secret = (name, bytes) => `${name}=${randomBytes(bytes).toString('hex')}\n`

if (!existsSync(file)) {
  const secrets = secret('ACCESS_CODE', 16) + secret('JOINERY_ADMIN_KEY', 32) + secret('TOKEN_SECRET', 32)
  writeFileSync(file, secrets, { flag: 'wx', mode: 0o600 })
}
const { ACCESS_CODE = 'missing' } = parseEnv(readFileSync(file, 'utf8'))
process.stdout.write(`The secrets are in ${file}.\nAccess code: ${ACCESS_CODE}\n`)
