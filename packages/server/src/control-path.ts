/** Re-exports the control socket path, so that commands can use it without loading the server. */
export { controlSocketPath } from '@joinery/control'
