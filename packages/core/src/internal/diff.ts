/** Compares sequences and texts. These exports are apart from the others because pages load them on demand. */
export { gapsOf } from '../diff/gaps.ts'
export { ascending, unmoved } from '../diff/order.ts'
export { commonPairs, diff, type Hunk, type Pair, uniqueKeys } from '../diff/sequence.ts'
export { commonRanges, rewriteText, textChanges } from '../diff/text.ts'
export { isLetter, needsSpace, type TextChange, tokensOf, wordChanges } from '../diff/words.ts'
