/** Prints signatures as one line of code with links, using the type printer of typedoc-plugin-markdown. */
import { slug } from 'github-slugger'
import { ReflectionKind } from 'typedoc'
import { MarkdownPageEvent, MarkdownTheme, MarkdownThemeContext } from 'typedoc-plugin-markdown'
import { fileOf, headingOf } from './names.mjs'
import { basesOf } from './surface.mjs'

/** @import { Application, DeclarationReflection as Declaration, SignatureReflection, SomeType } from 'typedoc' */

/** @param {string} text */
const escaped = (text) => text.replace(/[\\`*<[\]]|\b_|_\b/g, '\\$&')

/** Joins the plugin's code spans, one per token, into one element. @param {string} markdown */
function asCode(markdown) {
  const text = markdown.replace(/\\(.)|`` (.*?) ``|`([^`]*)`|\*(\w+)\*/g, (_, ...groups) =>
    escaped(groups.find((group) => group !== undefined)),
  )
  return `<code>${text.replace(/\s+/g, ' ').replaceAll('; }', ' }')}</code>`
}

/** Returns the name of a member as it is written in code. @param {Declaration} member */
export const nameOf = ({ name }) =>
  escaped(name.replace(/^\[(iterator|asyncIterator|dispose|asyncDispose)]$/, '[Symbol.$1]'))

/** Prints for the page of one entry point. */
export class Signatures {
  #context
  #entry
  #places

  /** @param {Application} app @param {Declaration} entry @param {Map<Declaration, Declaration>} places */
  constructor(app, entry, places) {
    this.#entry = entry
    this.#places = places
    this.#context = new MarkdownThemeContext(new MarkdownTheme(app.renderer), new MarkdownPageEvent(entry), app.options)
    Object.assign(this.#context.partials, {
      referenceType: ({ name, reflection, typeArguments }) =>
        this.link(reflection, name) + (typeArguments?.length ? `\\<${this.#types(typeArguments, ', ')}>` : ''),
      // The plugin omits the parentheses in `A & (B | C)` and `(A & B)[]`.
      intersectionType: ({ types }) => types.map((type) => this.#operand(type, 'intersectionElement')).join(' & '),
      arrayType: ({ elementType }) => `${this.#operand(elementType, 'arrayElement')}[]`,
    })
  }

  /** Returns `text`, as a link if the reference shows the declaration. @param {Declaration | undefined} declaration */
  link(declaration, text = declaration.name) {
    const entry = this.#places.get(declaration)
    if (entry === undefined) return text
    // A supporting type can have the name of another type on its page. Repeated headings get numbered anchors.
    const heading = headingOf(declaration)
    const namesakes = [...this.#places.keys()].filter(
      (other) => other.name === declaration.name && this.#places.get(other) === entry && headingOf(other) === heading,
    )
    const number = namesakes.indexOf(declaration)
    return `[${text}](${entry === this.#entry ? '' : fileOf(entry.name)}#${slug(heading)}${number > 0 ? `-${number}` : ''})`
  }

  /** @param {SomeType} type */
  type(type) {
    return asCode(this.#types([type]))
  }

  /** Prints a function, method, constructor or index signature. @param {SignatureReflection} signature */
  call(signature) {
    const { parent, type } = signature
    const parameters = this.#context.partials.signatureParameters(signature.parameters ?? [])
    const result = this.#types([type])
    if (signature.kindOf(ReflectionKind.IndexSignature)) return asCode(`\\[${parameters.slice(1, -1)}\\]: ${result}`)
    if (signature.kindOf(ReflectionKind.ConstructorSignature)) return asCode(`new ${signature.name}${parameters}`)
    return asCode(`${this.#member(parent)}${this.#typeParameters(signature)}${parameters}: ${result}`)
  }

  /** @param {Declaration} property */
  property(property) {
    const type = property.type ?? property.getSignature?.type ?? property.setSignature.parameters[0].type
    const printed = this.#types([type])
    const short =
      property.flags.isOptional && type.type === 'union' ? printed.replace(/ \\\| `undefined`$/, '') : printed
    return asCode(`${this.#member(property)}: ${short}`)
  }

  /**
   * Prints what the heading of a type or constant does not say, or returns '' if there is nothing.
   * @param {Declaration} declaration @param {SomeType | undefined} type
   */
  head(declaration, type) {
    const bases = this.#types(basesOf(declaration), ', ')
    const operator = declaration.kindOf(ReflectionKind.Variable) ? ': ' : ' = '
    const rest = [
      this.#typeParameters(declaration),
      bases && ` extends ${bases}`,
      type && operator + this.#types([type]),
    ].join('')
    return rest && asCode(declaration.name + rest)
  }

  #member(/** @type {Declaration} */ member) {
    const { isStatic, isOptional, isReadonly } = member.flags
    const readonly =
      (isReadonly || (member.getSignature && !member.setSignature)) && member.parent.kindOf(ReflectionKind.Class)
    return `${isStatic ? 'static ' : ''}${readonly ? 'readonly ' : ''}<b>${nameOf(member)}</b>${isOptional ? '?' : ''}`
  }

  #typeParameters(/** @type {Declaration | SignatureReflection} */ { typeParameters }) {
    return typeParameters?.length ? `\\<${this.#context.helpers.getTypeParameters(typeParameters)}>` : ''
  }

  #operand(/** @type {SomeType} */ type, /** @type {import('typedoc').TypeContext} */ place) {
    return type.needsParenthesis(place) || type.declaration?.signatures
      ? `(${this.#types([type])})`
      : this.#types([type])
  }

  #types(/** @type {SomeType[]} */ types, separator = '') {
    return types.map((type) => this.#context.partials.someType(type)).join(separator)
  }
}
