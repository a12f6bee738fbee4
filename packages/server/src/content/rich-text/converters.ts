/** The converters for all formats. Import them with `loadConverters`. */
import { type Converters, convertersWith } from './convert.ts'
import { markup } from './markup.ts'

const converters = convertersWith(markup)

export const readRichText: Converters['readRichText'] = converters.readRichText
export const writeRichText: Converters['writeRichText'] = converters.writeRichText
