/** The converters need a Markdown and an HTML parser, so only a request with rich text loads them. */
import type * as converters from './converters.ts'

export type Converters = typeof converters

export const loadConverters = (): Promise<Converters> => import('./converters.ts')
