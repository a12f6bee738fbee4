import * as $ from '../kernel/members.ts'
import type { BareDoc } from './bare-doc.ts'

/** Returns the latest time of a document's changes, in microseconds since 1970. */
export const latestMicrosOf = (doc: Pick<BareDoc, 'version'>): number => (doc as BareDoc)[$.replica].past.timeMicros
