/** The templates for `joinery init`. Each is assembled from shared parts in `templates/`. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { UsageError } from '../../failures/failure.ts'
import { ownFile } from '../../own-file.ts'

export type TemplateName = 'react' | 'next' | 'vue' | 'svelte' | 'vanilla' | 'node' | 'cloudflare'

interface Template {
  /** The framework, for messages. */
  readonly description: string
  /** The folders in `templates/` that make up the template. Files of later parts replace those of earlier ones. */
  readonly parts: readonly string[]
  /** Instructions for trying the application with two users. */
  readonly trial: string
  /** A restriction on application names, beyond those of npm. */
  readonly names?: { readonly pattern: RegExp; readonly advice: string }
}

const PAGE = 'Open the page in two windows. A private window counts as another person.'

export const templates: Readonly<Record<TemplateName, Template>> = {
  react: { description: 'React and Vite', parts: ['every', 'page', 'components', 'react'], trial: PAGE },
  next: { description: 'React and Next.js', parts: ['every', 'page', 'components', 'next'], trial: PAGE },
  vue: { description: 'Vue and Vite', parts: ['every', 'page', 'vue'], trial: PAGE },
  svelte: { description: 'Svelte and Vite', parts: ['every', 'page', 'svelte'], trial: PAGE },
  vanilla: { description: 'Vite and no framework', parts: ['every', 'page', 'vanilla'], trial: PAGE },
  node: {
    description: 'Node.js for the terminal',
    parts: ['every', 'node'],
    trial: 'This starts as Ann. In another terminal, npm start bo joins as Bo.',
  },
  cloudflare: {
    description: 'React and Cloudflare Workers',
    parts: ['every', 'page', 'components', 'react', 'cloudflare'],
    trial: 'Open the page in two windows, and enter the printed access code.',
    // The name must be valid for an R2 bucket, and for a Worker with preview URLs.
    names: {
      pattern: /^[a-z0-9-]{0,53}[a-z0-9]$/,
      advice: 'Use up to 54 lower-case letters, digits and "-", ending with a letter or digit.',
    },
  },
}

/** Throws `UsageError` if the template cannot use this application name. */
export function checkNameFor(template: TemplateName, name: string): void {
  const { names } = templates[template]
  if (names === undefined || names.pattern.test(name)) return
  throw new UsageError(`${JSON.stringify(name)} is not a valid name for the ${template} template`, names.advice)
}

const FOLDER = ownFile('templates')
/** The text in template files that is replaced with the application name. */
const PLACEHOLDER = 'my-app'

/** Copies a template's files to `target`, substituting the application name. */
export async function writeTemplate(template: TemplateName, name: string, target: string): Promise<void> {
  for (const part of templates[template].parts) {
    const folder = join(FOLDER, part)
    for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
      if (!entry.isFile()) continue
      const from = join(entry.parentPath, entry.name)
      const to = join(target, published(from.slice(folder.length)))
      await mkdir(dirname(to), { recursive: true })
      await writeFile(to, (await readFile(from, 'utf8')).replaceAll(PLACEHOLDER, name))
    }
  }
}

/** Renames `_gitignore` to `.gitignore`, a name that npm would omit from the published package. */
function published(path: string): string {
  return basename(path) === '_gitignore' ? join(dirname(path), '.gitignore') : path
}
