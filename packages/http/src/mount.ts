/** Mount paths. Some frameworks remove them from requests, others do not. */

const usual = /^(?:\/(?!\.{1,2}(?:\/|$))[\w.~-]+)*$/

/** Validates a mount path and returns it, or an empty string for the root. Throws `TypeError`. */
export function checkMountPath(path: string): string {
  if (path === '/') return ''
  if (usual.test(path)) return path
  throw new TypeError(
    `${JSON.stringify(path)} is not a valid mount path: use one such as /sync, without a trailing slash`,
  )
}

/** The rest of a path below the mount path; undefined for any other path. */
export function belowMount(path: string, mountPath: string): string | undefined {
  if (path === mountPath) return '/'
  return path.startsWith(`${mountPath}/`) ? path.slice(mountPath.length) : undefined
}
