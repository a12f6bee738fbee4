/** Converts between stored values and RDF statements, in which a list is a chain of `rdf:first` and `rdf:rest`. */
import { pushTo } from '../../lists.ts'
import { isLocal } from './blank-nodes.ts'
import { addValue, type Dataset, nodeKey, type Properties, splitKey } from './dataset.ts'
import { digest, idOf, invalid, isList, RDF, type Term } from './terms.ts'

/** A quad of stored terms. The default graph is `<`. */
export type Statement = readonly [subject: string, predicate: string, object: string, graph: string]

const FIRST = `<${RDF}first`
const REST = `<${RDF}rest`
export const NIL: string = `<${RDF}nil`

/** Whether a term is a list cell that `valueStatements` has named. */
export const isCell = (term: string): boolean => /^<_:l[\w-]{16}(?:_\d+)+$/.test(term)

export const statementKey = ([subject, predicate, object, graph]: Statement): string =>
  `${graph}\t${subject}\t${predicate}\t${object}`

/**
 * Returns the statements of one value. The names of cells depend on the whole list, so they are never mistaken for
 * those of an edited one.
 * @param index the position among the values of the property, which tells equal lists apart.
 */
export function valueStatements(key: string, predicate: string, term: Term, index: number): Statement[] {
  const [graph, id] = splitKey(key)
  const statements: Statement[] = []
  const add = (subject: string, verb: string, object: Term, name: string): void => {
    const cell = (at: number): string => (at < object.length ? `${name}_${at}` : NIL)
    statements.push([subject, verb, isList(object) ? cell(0) : object, `<${graph}`])
    for (const [at, item] of isList(object) ? object.entries() : []) {
      add(cell(at), FIRST, item, cell(at))
      add(cell(at), REST, cell(at + 1), '')
    }
  }
  add(
    `<${id}`,
    `<${predicate}`,
    term,
    isList(term) ? `<_:l${digest(JSON.stringify([key, predicate, index, term]), 12)}` : '',
  )
  return statements
}

export function nodeStatements(key: string, properties: Properties): Statement[] {
  return [...properties].flatMap(([predicate, terms]) =>
    terms.flatMap((term, index) => valueStatements(key, predicate, term, index)),
  )
}

/** Finds the chains of new blank nodes and named cells that are well-formed lists. */
class Chains {
  /** The cells of the lists that were found. */
  readonly folded = new Set<string>()
  readonly #bySubject = new Map<string, Statement[]>()
  readonly #uses = new Map<string, Statement[]>()

  constructor(statements: readonly Statement[]) {
    for (const statement of statements) {
      const [subject, , object, graph] = statement
      if (isLocal(subject.slice(1))) pushTo(this.#bySubject, subject, statement)
      for (const term of [object, graph]) if (isLocal(idOf(term) ?? '')) pushTo(this.#uses, term, statement)
    }
  }

  /** Returns the list that starts at `head`, or `head` itself if there is none. */
  fold(head: string, graph: string): Term {
    const items = new Map<string, string>()
    for (let cell = head; cell !== NIL;) {
      const own = this.#bySubject.get(cell) ?? []
      // The cells of a stored list may also be referred to by cells that have been unlinked.
      if (own.length !== 2 || (!isCell(cell) && this.#uses.get(cell)?.length !== 1)) return head
      const [first, rest] = [FIRST, REST].map((verb) => own.find((each) => each[1] === verb && each[3] === graph)?.[2])
      if (first === undefined || rest === undefined || items.has(cell) || this.folded.has(cell)) return head
      items.set(cell, first)
      cell = rest
    }
    for (const cell of items.keys()) this.folded.add(cell)
    return [...items.values()].map((item) => this.fold(item, graph))
  }
}

const hasCell = (term: Term): boolean => (isList(term) ? term.some(hasCell) : isCell(term))
const isLink = ([, predicate]: Statement): boolean => predicate === FIRST || predicate === REST

/** Converts statements to values, and chains to lists. Throws `CORE_VALUE_INVALID` if a stored list would break. */
export function foldLists(statements: readonly Statement[]): Dataset {
  const chains = new Chains(statements)
  const objects = statements.map((each) => (isLink(each) ? each[2] : chains.fold(each[2], each[3])))
  const dataset: Dataset = new Map()
  for (const [index, statement] of statements.entries()) {
    const [subject, predicate, , graph] = statement
    const object = objects[index] as Term
    if (isLink(statement) && (isCell(subject) || chains.folded.has(subject))) continue
    if (hasCell([subject, object, graph])) invalid('the update would break or share a list of', predicate.slice(1))
    addValue(dataset, nodeKey(graph.slice(1), subject.slice(1)), predicate.slice(1), object)
  }
  return dataset
}
