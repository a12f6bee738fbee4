/** Selects what the reference shows from TypeDoc's model of the declarations. */
import { makeRecursiveVisitor, ReflectionKind } from 'typedoc'

/** @import { DeclarationReflection as Declaration, ProjectReflection, Reflection } from 'typedoc' */

/** The submodule in which typedoc-plugin-missing-exports collects what no entry point exports. */
const UNEXPORTED = '<internal>'

/** @param {Reflection} declaration */
const isExported = (declaration) => declaration.parent.name !== UNEXPORTED

/** Returns the declarations of an entry point, without re-exports. @param {Declaration} entry */
export const exportsOf = (entry) => entry.children.filter((child) => child.name !== UNEXPORTED && !child.isReference())

/** Returns the nearest base types that are exported or belong to other libraries. @param {Declaration} declaration */
export function basesOf(declaration) {
  return (declaration.extendedTypes ?? []).flatMap((base) =>
    base.reflection && !isExported(base.reflection) ? basesOf(base.reflection) : [base],
  )
}

/**
 * Returns the members that no base type documents, which includes those of unexported bases.
 * @param {Declaration} owner
 */
export function membersOf(owner) {
  const inherited = basesOf(owner).flatMap((base) => base.reflection?.children ?? [])
  return (owner.children ?? []).filter((member) => {
    if (member.kindOf(ReflectionKind.Constructor))
      return member.signatures?.some(({ parameters }) => parameters?.length)
    return !member.inheritedFrom || !inherited.some(({ name }) => name === member.name)
  })
}

/** Returns the comment of a declaration, or of its first signature that has one. @param {Declaration} declaration */
export function commentOf(declaration) {
  const places = [
    declaration,
    ...declaration.getNonIndexSignatures(),
    ...(declaration.type?.declaration?.signatures ?? []),
  ]
  return places.find((place) => place.comment?.hasVisibleComponent())?.comment
}

/** Returns the declarations that a declaration and its members name. @param {Reflection} declaration */
function namedBy(declaration) {
  const found = []
  const visitor = makeRecursiveVisitor({
    reference: ({ reflection }) => found.push(reflection),
    reflection: (type) => visit(type.declaration),
  })
  function visit(/** @type {Reflection} */ part) {
    part.type?.visit(visitor)
    const parts = part.isDeclaration() ? [...membersOf(part), ...part.getAllSignatures()] : (part.parameters ?? [])
    for (const inner of [...parts, ...(part.typeParameters ?? [])]) visit(inner)
  }
  visit(declaration)
  return found.filter((named) => named?.parent.kindOf(ReflectionKind.Module))
}

/**
 * Maps each declaration of the reference to the entry point whose page shows it. An unexported type is shown with the
 * first export that names it, directly or through aliases. Unexported classes are implementation, and are left out.
 * @param {ProjectReflection} project @returns {Map<Declaration, Declaration>}
 */
export function placeDeclarations(project) {
  const places = new Map(project.children.flatMap((entry) => exportsOf(entry).map((child) => [child, entry])))
  for (const [declaration, entry] of places) {
    if (!isExported(declaration) && declaration.kindOf(ReflectionKind.Interface)) continue
    for (const named of namedBy(declaration)) {
      if (!places.has(named) && !named.kindOf(ReflectionKind.Class)) places.set(named, entry)
    }
  }
  return places
}

/**
 * Returns the declarations and members that have no comment. Constructors, and the properties of inline object types,
 * need none: the comment of their owner covers them.
 * @param {Declaration[]} declarations
 */
export function uncommented(declarations) {
  return declarations
    .flatMap((declaration) => [declaration, ...membersOf(declaration)])
    .filter((declaration) => !declaration.kindOf(ReflectionKind.Constructor) && commentOf(declaration) === undefined)
}
