/**
 * Prevents `ws` from loading its optional native modules. Server bundlers, such as Next.js's, replace them with empty
 * modules, which makes `ws` fail to send anything longer than a few bytes.
 */
const before = process.env.WS_NO_BUFFER_UTIL
process.env.WS_NO_BUFFER_UTIL = '1'

/** Restores `WS_NO_BUFFER_UTIL` after loading `ws`, so other copies of `ws` and child processes are unaffected. */
export function loaded(): void {
  if (before === undefined) delete process.env.WS_NO_BUFFER_UTIL
  else process.env.WS_NO_BUFFER_UTIL = before
}
