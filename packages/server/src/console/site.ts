/** Loads the static pages that a server hosts: the application's site and the console. */
import { readSite, type Site, type SiteOptions } from '@joinery/http'
import type { ServerConsole } from './endpoint.ts'
import { CONSOLE_PATH } from './path.ts'

export interface PagesOptions {
  readonly site?: SiteOptions | undefined
  readonly console?: ServerConsole | undefined
}

export function readPages({ site, console }: PagesOptions, bytesMax: number): Site | undefined {
  const own = site && readSite(site, bytesMax)
  if (console === undefined) return own
  const page = readSite({ folder: console.folder, index: 'server.html', pages: [] }, bytesMax, `${CONSOLE_PATH}/`)
  return own === undefined ? page : { ...own, files: new Map([...own.files, ...page.files]) }
}
