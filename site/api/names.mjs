/** File names, headings and anchors of the reference. They depend only on names, so links survive regeneration. */
import { ReflectionKind } from 'typedoc'

/** @import { DeclarationReflection as Declaration } from 'typedoc' */

/** The kinds of exports in the order of a page, each with the title of its section and the prefix of its headings. */
export const SECTIONS = [
  { kind: ReflectionKind.Function, title: 'Functions', prefix: '' },
  { kind: ReflectionKind.Class, title: 'Classes', prefix: 'Class: ' },
  { kind: ReflectionKind.Interface, title: 'Interfaces', prefix: 'Interface: ' },
  { kind: ReflectionKind.TypeAlias, title: 'Types', prefix: 'Type: ' },
  { kind: ReflectionKind.Variable | ReflectionKind.Namespace, title: 'Constants', prefix: 'Constant: ' },
]

/** Returns `client-react.md` for `joinery/client/react`. @param {string} specifier */
export const fileOf = (specifier) => `${specifier.replace('joinery/', '').replaceAll('/', '-')}.md`

/** @param {Declaration} declaration */
export function sectionOf(declaration) {
  const section = SECTIONS.find(({ kind }) => declaration.kindOf(kind))
  if (section === undefined) throw new Error(`the reference has no section for ${declaration.getFullName()}`)
  return section
}

/** @param {Declaration} declaration */
export function headingOf(declaration) {
  return `${sectionOf(declaration).prefix}${declaration.name}${declaration.kindOf(ReflectionKind.Function) ? '()' : ''}`
}
