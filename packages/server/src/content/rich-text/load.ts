/** Loads the rich text converters on demand, because they pull in a Markdown parser and an HTML parser. */
import type { Converters } from './convert.ts'

export const loadConverters = (): Promise<Converters> => import('./converters.ts')
