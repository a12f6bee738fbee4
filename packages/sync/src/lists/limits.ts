/** Limits of document lists, shared by servers and clients. */
export const listLimits = {
  /** Fields per list. Each field's value is stored a second time, next to its document. */
  listFieldsMax: 32,
  /** The length of a field's name. */
  fieldUnitsMax: 128,
  /** Text in lists is truncated to this length, as it is stored twice and sent to every subscriber of the list. */
  shownUnitsMax: 1_024,
} as const
