/** Limits of document lists, shared by servers and clients. */
export const listLimits = {
  /** Maximum number of fields per list. Each field's value is stored a second time, next to its document. */
  listFieldsMax: 32,
  /** Maximum length of a field name, in UTF-16 code units. */
  fieldUnitsMax: 128,
  /** Strings in lists are truncated to this length, as they are stored twice and sent to every list subscriber. */
  shownUnitsMax: 1_024,
  /** Maximum number of elements that a list shows of a set, an array or a path through one. */
  shownElementsMax: 100,
  /** Each of these elements is truncated to this length. */
  elementUnitsMax: 256,
  /** The part of a field's text that a search covers. */
  searchedUnitsMax: 1_000_000,
} as const
