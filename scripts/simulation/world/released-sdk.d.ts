/** The bundler resolves this name to `sdk.ts` with the packages of the latest release. */
declare module 'released:sdk' {
  export const sdk: import('./sdk.ts').Sdk
}
