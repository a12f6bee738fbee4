/** Operating systems limit socket paths to between 103 and 107 bytes. */
const PATH_BYTES_MAX = 100

/** Returns the path of a store's control socket, or undefined on Windows or if the path would be too long. */
export function controlSocketPath(storePath: string): string | undefined {
  const path = `${storePath}.control`
  return process.platform === 'win32' || Buffer.byteLength(path) > PATH_BYTES_MAX ? undefined : path
}
