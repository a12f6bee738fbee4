/** Opens the control socket of an embedded store. */
import { type ControlSocket, controlSocketPath } from '@joinery/control'
import { shownFailure } from '@joinery/http'
import { type ControlOptions, serveControl } from './control-socket.ts'

/**
 * Opens the control socket. Without one, commands such as `joinery backup` work only while the server is stopped.
 *
 * @param storePath the path of the store's file or directory; undefined for stores that have none
 */
export async function openControl(
  storePath: string | undefined,
  options: ControlOptions,
): Promise<ControlSocket | undefined> {
  const path = storePath === undefined ? undefined : controlSocketPath(storePath)
  try {
    return path === undefined ? undefined : await serveControl(path, options)
  } catch (error) {
    const message = 'no control socket: stop the server before running commands such as joinery keys or joinery backup'
    options.logger.warn({ failure: shownFailure(error), path }, message)
    return undefined
  }
}
