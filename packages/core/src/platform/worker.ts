/** The same as `platform.ts`, which a bundler replaces. A server in a Worker sends the texts of errors to clients. */

export const isBundledPage: boolean = false

export const explain = (text: string): string | undefined => text
