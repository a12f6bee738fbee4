/** Types that reject common mistakes at compile time. The advice is a string type, so it appears in the error. */

/**
 * Resolves to `Advice` if `T` extends `Wrong`, and otherwise to `unknown`. Use it as `T & Unless<T, …>`. Values whose
 * type is an unresolved type parameter are accepted, so that generic application code compiles.
 */
export type Unless<T, Wrong, Advice extends string> = Verdict<T, Wrong> extends 'wrong' ? Advice : unknown

/** Tests whether `T` extends `Wrong`. Accepts `never`, and `any` because type parameters are checked as `any`. */
type Verdict<T, Wrong> = [T] extends [never]
  ? 'right'
  : [0] extends [1 & T]
    ? 'right'
    : [T] extends [Wrong]
      ? 'wrong'
      : 'right'

/** Rejects a literal that is not among the `Known` names. Computed names, such as a `string`, are accepted. */
export type KnownField<Name, Known> = Unless<Literal<Exclude<Name, Known>>, string, 'the schema has no such field'>

/** The members of `Name` that are string literals. */
type Literal<Name> = Name extends string ? (Record<never, never> extends Record<Name, true> ? never : Name) : never
