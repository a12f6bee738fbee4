/** Tells in an error message which part of a value is invalid. */
import { CoreError } from '../errors.ts'

type Path = readonly (string | number)[]

/** Maximum length of the path to an invalid value in an error message. */
const PATH_UNITS_MAX = 200

/** Formats a path in JavaScript notation, such as `cells[1].outputs`. */
export function formatPath(path: Path): string {
  const text = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('')
  return text.replace(/^\./, '').slice(0, PATH_UNITS_MAX) || 'the root'
}

/** Returns a copy of a `CoreError` with the path added to its message. Other errors are returned unchanged. */
export function located(error: unknown, path: Path): unknown {
  if (!(error instanceof CoreError)) return error
  return new CoreError(error.code, `${error.message}, at ${formatPath(path)}`, { cause: error })
}
