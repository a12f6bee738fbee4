/** Handles the path prefix at which a server is mounted. Only some frameworks strip it from requests. */

const usual = /^(?:\/(?!\.{1,2}(?:\/|$))[\w.~-]+)*$/

/** Validates a mount path and returns it, or an empty string for the root. Throws `TypeError`. */
export function checkMountPath(path: string): string {
  if (path === '/') return ''
  if (usual.test(path)) return path
  throw new TypeError(
    `${JSON.stringify(path)} is not a valid mount path: use one such as /sync, without a trailing slash`,
  )
}

/** Strips the mount path from a path. Returns undefined if the path is outside the mount path. */
export function belowMount(path: string, mountPath: string): string | undefined {
  if (path === mountPath) return '/'
  return path.startsWith(`${mountPath}/`) ? path.slice(mountPath.length) : undefined
}
