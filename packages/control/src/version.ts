/**
 * The version of the protocol, which a command sends as `Expect`. An HTTP server refuses an expectation that it does
 * not know with 417, so a process of another release never runs the request.
 */
export const CONTROL_PROTOCOL = 'joinery-control-2'

/** The process on a control socket belongs to another release. */
export class ControlVersionError extends Error {
  override readonly name = 'ControlVersionError'
  readonly code = 'CONTROL_VERSION'
  readonly advice = 'Upgrade Joinery for whichever is older, and restart the server or node.'

  constructor() {
    super('the running server or node belongs to another release of Joinery than this command')
  }
}
