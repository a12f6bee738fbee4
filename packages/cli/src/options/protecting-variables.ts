/** An unknown flag stops the start, but a variable with a mistake would be ignored, and with it the protection. */
import { UsageError } from '../failures/failure.ts'
import type { Environment } from '../process/environment.ts'

const PROTECTING = /^(POLICY|JWKS|JWT_\w+|AUDIT)$/
/** Shorter names resemble those of other programs. */
const COMPARED_LENGTH_MIN = 6

/** Throws a `UsageError` if a variable that protects something is empty, or is set only under a similar name. */
export function checkVariable(name: string, variables: Environment['variables']): void {
  if (!PROTECTING.test(name) || variables[name]) return
  if (variables[name] === '') throw new UsageError(`${name} is empty`, 'Give it a value, or unset it.')
  const similar = Object.keys(variables).find((other) => other === `JOINERY_${name}` || isMisspelling(other, name))
  if (similar) throw new UsageError(`there is no variable ${similar}`, `Rename it to ${name}, or unset it.`)
}

/** Whether one letter is missing, added or wrong, or two are swapped. */
function isMisspelling(text: string, name: string): boolean {
  if (name.length < COMPARED_LENGTH_MIN) return false
  const at = [...name].findIndex((letter, i) => letter !== text[i])
  if (at < 0) return text.length === name.length + 1
  const [a, b] = [text.slice(at), name.slice(at)]
  return a === b.slice(1) || a.slice(1) === b || a.slice(1) === b.slice(1) || `${a[1]}${a[0]}${a.slice(2)}` === b
}
