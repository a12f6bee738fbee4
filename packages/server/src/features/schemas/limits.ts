/** The limits of registered schemas. */
export const schemaLimits = {
  /** Maximum number of schemas of a tenant. */
  schemasMax: 100,
  /** Maximum length of one schema as JSON, in UTF-16 code units. */
  unitsMax: 65_536,
  /** Maximum nesting of types, as in documents. */
  depthMax: 32,
  /** Maximum length of a pattern in constraints. */
  patternUnitsMax: 512,
  /** Maximum number of instructions that a pattern compiles to. */
  patternProgramMax: 2_000,
  /** Maximum work for checking one edit. A step is one subschema applied to one value. */
  stepsMax: 500_000,
  /** The number of documents per prefix that a push examines for hidden values. */
  examinedMax: 1_000,
} as const
