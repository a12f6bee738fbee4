/** Lays out the page of an entry point: a heading for each export and method, and a list item for each property. */
import { ReflectionKind } from 'typedoc'
import { headingOf, SECTIONS, sectionOf } from './names.mjs'
import { nameOf } from './signatures.mjs'
import { commentOf, exportsOf, membersOf } from './surface.mjs'

/** @import { Comment, CommentDisplayPart, Reflection, SomeType } from 'typedoc' */
/** @import { DeclarationReflection as Declaration } from 'typedoc' */
/** @import { Signatures } from './signatures.mjs' */

const blocks = (/** @type {(string | undefined)[]} */ ...parts) => parts.filter(Boolean).join('\n\n')

const byName = (/** @type {Declaration[]} */ all) => all.toSorted((a, b) => a.name.localeCompare(b.name, 'en'))

/** @param {CommentDisplayPart[]} parts */
const prose = (parts = []) =>
  parts
    .map(({ kind, text }) => (kind === 'code' ? text : text.replaceAll('<', '\\<')))
    .join('')
    .trim()

/** @param {Comment | undefined} comment */
function described(comment) {
  const tags = (comment?.blockTags ?? []).map(
    ({ tag, content }) => `**${tag[1].toUpperCase()}${tag.slice(2)}:** ${prose(content)}`,
  )
  return blocks(prose(comment?.summary), ...tags)
}

/** @param {string} term @param {string} text */
const item = (term, text) => `- ${term}${text && ` — ${text.replace(/\n(?=.)/g, '\n  ')}`}`

/**
 * Returns the properties of the object literals in a type.
 * @param {SomeType | undefined} type @returns {Declaration[]}
 */
const inlineProperties = (type) => type?.declaration?.children ?? (type?.types ?? []).flatMap(inlineProperties)

/** Lists the parameters and inline properties that have comments. @param {Reflection} owner @param {SomeType} [type] */
function notes({ kind, typeParameters = [], parameters = [] }, type) {
  const own = kind === ReflectionKind.ConstructorSignature ? [] : typeParameters
  const parts = [...own, ...parameters, ...[type, ...parameters.map((one) => one.type)].flatMap(inlineProperties)]
  return parts
    .filter(({ comment }) => described(comment))
    .map(({ name, comment }) => item(`\`${name}\``, described(comment)))
    .join('\n')
}

/** @param {Declaration} declaration @param {Signatures} print */
function calls({ signatures = [], indexSignatures = [] }, print) {
  const all = [...signatures, ...indexSignatures]
  const texts = all.map((signature) => blocks(described(signature.comment), notes(signature, signature.type)))
  return blocks(...all.flatMap((signature, i) => [print.call(signature), texts[i] === texts[i + 1] ? '' : texts[i]]))
}

/** @param {Declaration} owner @param {Declaration[]} members @param {Signatures} print */
function memberBlocks(owner, members, print) {
  const [constructors, properties, methods] = [
    ReflectionKind.Constructor,
    ReflectionKind.VariableOrProperty | ReflectionKind.Accessor,
    ReflectionKind.Method,
  ].map((kind) => members.filter((member) => member.kindOf(kind)))
  const property = (/** @type {Declaration} */ member) =>
    item(print.property(member), `${described(commentOf(member))}\n${notes(member, member.type)}`.trim())
  return blocks(
    properties.map(property).join('\n'),
    ...constructors.map((member) => blocks(`#### new ${owner.name}()`, calls(member, print))),
    ...byName(methods).map((member) =>
      blocks(`#### ${owner.name}.${nameOf(member)}()`, described(member.comment), calls(member, print)),
    ),
  )
}

/**
 * Lists the cases of a union if they have comments or are objects.
 * @param {SomeType | undefined} type @param {Signatures} print
 */
function cases(type, print) {
  if (type?.type !== 'union' || !(type.elementSummaries || inlineProperties(type).length > 0)) return ''
  const text = (/** @type {SomeType} */ one, /** @type {number} */ i) =>
    [item(print.type(one), prose(type.elementSummaries?.[i])), notes({}, one).replace(/^(?=.)/gm, '  ')]
      .join('\n')
      .trim()
  return blocks('One of:', type.types.map(text).join('\n'))
}

/** @param {Declaration} declaration @param {Signatures} print */
function declarationBlock(declaration, print) {
  const literal = declaration.type?.declaration?.children
  const alternatives = cases(declaration.type, print)
  const type = literal || alternatives ? undefined : declaration.type
  return blocks(
    `### ${headingOf(declaration)}`,
    print.head(declaration, type),
    described(declaration.signatures ? declaration.comment : commentOf(declaration)),
    notes(type?.declaration?.signatures?.[0] ?? declaration, type),
    alternatives,
    calls(declaration, print),
    memberBlocks(declaration, literal ?? membersOf(declaration), print),
  )
}

/** @param {Declaration} entry @param {Declaration[]} shown the declarations of this page @param {Signatures} print */
export function entryPage(entry, shown, print) {
  const exported = exportsOf(entry)
  const links = byName(entry.children)
    .filter((child) => child.isReference())
    .map((child) => print.link(child.getTargetReflectionDeep(), `\`${child.name}\``))
  const section = (/** @type {string} */ title, /** @type {Declaration[]} */ declarations) =>
    declarations.length > 0
      ? blocks(`## ${title}`, ...byName(declarations).map((one) => declarationBlock(one, print)))
      : ''
  return blocks(
    `# ${entry.name}`,
    links.length > 0 ? `Also exports ${links.join(', ')}.` : '',
    ...SECTIONS.map((group) =>
      section(
        group.title,
        exported.filter((one) => sectionOf(one) === group),
      ),
    ),
    section(
      'Supporting types\n\nThe signatures above use these types, which cannot be imported by name.',
      shown.filter((one) => !exported.includes(one)),
    ),
  )
}
