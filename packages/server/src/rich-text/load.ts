/** Loads the rich text converters on demand, because they pull in a Markdown parser and an HTML parser. */
import type * as converters from './converters.ts'

export type Converters = typeof converters

export const loadConverters = (): Promise<Converters> => import('./converters.ts')
