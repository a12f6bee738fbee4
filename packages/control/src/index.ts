export { askControl, type ControlCall, readText } from './client.ts'
export { type ControlSocket, listenForControl } from './server.ts'
export { controlSocketPath } from './socket-path.ts'
export { ControlVersionError } from './version.ts'
