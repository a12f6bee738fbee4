import { MissingDriverError } from '@joinery/sync/internal/store'

/** Loads an optional database driver. Throws `MissingDriverError` if its package is not installed. */
export async function loadDriver<Driver>(name: string, load: () => Promise<Driver>): Promise<Driver> {
  try {
    return await load()
  } catch (cause) {
    if ((cause as { readonly code?: unknown }).code !== 'ERR_MODULE_NOT_FOUND') throw cause
    const message = `this store needs the package ${name}, which is not installed: run "npm install ${name}"`
    throw new MissingDriverError('STORE_ARGUMENT', message, { cause })
  }
}
