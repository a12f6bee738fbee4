/** Parses map files. Each line is `TOPIC DIRECTION DOCUMENT FIELD [OPTION...]`. */
import { fail, MqttError } from '../errors.ts'
import { isWildcard, topicLevel } from '../topics.ts'
import { fieldTypes, formats, type Rule, type Step, takesTotals } from './rule.ts'
import { schemaOf, TOTALS } from './schema.ts'
import { Template } from './template.ts'

/** Throws `MQTT_MAP` with the number of the first invalid line. */
export function parseMap(text: string): Rule[] {
  const rules = text.split(/\r\n|\r|\n/).flatMap((content, i) => {
    try {
      const words = wordsOf(content)
      return words.length === 0 ? [] : [parseRule(words, i + 1)]
    } catch (error) {
      throw error instanceof MqttError ? new MqttError('MQTT_MAP', `line ${i + 1}: ${error.message}`) : error
    }
  })
  if (rules.length === 0) refuse('the file contains no rules')
  for (const id of new Set(rules.map(({ document }) => document.text)))
    schemaOf(rules.filter(({ document }) => document.match(id)))
  return rules
}

function refuse(message: string): never {
  fail('MQTT_MAP', message)
}

function wordsOf(line: string): string[] {
  const words = Array.from(line.match(/#.*|(?:"[^"]*"|[^\s"])+|"/g) ?? []).filter((word) => !word.startsWith('#'))
  if (words.includes('"')) refuse('a closing quote is missing')
  return words.map((word) => word.replaceAll('"', ''))
}

function parseRule([topic, arrow = '', document, field, ...options]: readonly string[], line: number): Rule {
  if (!topic || !document || !field) refuse('expected TOPIC DIRECTION DOCUMENT FIELD')
  const direction = oneOf(arrow, ['->', '<-', '<->'])
  if (topic.startsWith('$share/')) refuse('shared subscriptions are not supported')
  const filter = parseFilter(topic)
  const deep = filter.filter(isWildcard).indexOf('#')
  const rule: Rule = {
    line,
    filter,
    isIncoming: direction !== '<-',
    isOutgoing: direction !== '->',
    document: new Template(document, 'id', deep),
    path: parsePath(field, deep),
    ...parseOptions(options),
  }
  if (rule.retain && !rule.isOutgoing) refuse('retain requires <- or <->')
  if (rule.exceptions.length > 0 && rule.isOutgoing) refuse('except= requires ->')
  if (direction === '<->' && takesTotals(rule.type)) refuse(`type=${rule.type} requires -> or <-`)
  checkWildcards(rule)
  return rule
}

function parseFilter(topic: string): string[] {
  const filter = topic.split('/').map((level) => (isWildcard(level) || level === '' ? level : topicLevel(level)))
  if (filter.indexOf('#') !== filter.lastIndexOf('#')) refuse('a topic can have only one #')
  return filter
}

function checkWildcards({ filter, document, path, isOutgoing }: Rule): void {
  const count = filter.filter(isWildcard).length
  const templates = [document, ...path.filter((step) => typeof step !== 'string')]
  const used = new Set(templates.flatMap(({ uses }) => uses))
  for (const index of used) if (index < 0 || index >= count) refuse(`the topic has no wildcard for $${index + 1}`)
  if (!isOutgoing) return
  if (used.size < count) refuse('to publish, each wildcard of the topic must appear in the document or field')
  if (templates.some(({ text }) => /\$\d[^/]*\$\d/.test(text))) refuse('to publish, separate $1 and $2 with a slash')
}

function parsePath(field: string, deep: number): Step[] {
  if (!/^[^.[\]$]+(?:\.[^.[\]$]+|\[[^[\]]+\])*$/.test(field))
    refuse(`expected a field such as temp, pump.speed or rooms[$1].temp, got "${field}"`)
  const path = Array.from(field.matchAll(/\[([^\]]+)\]|[^.[]+/g), ([name, key]) =>
    key ? new Template(key, 'key', deep) : name,
  )
  if (path[0] === TOTALS) refuse(`the field ${TOTALS} is reserved`)
  return path
}

function parseOptions(texts: readonly string[]) {
  const options = new Map<string, string>()
  for (const text of texts) {
    const [, name = text, value = ''] =
      /^(?:(type|as|json|words|scale|except)=(.+)|retain)$/.exec(text) ??
      refuse(`expected type=, as=, json=, words=, scale=, except= or retain, got "${text}"`)
    if (options.has(name)) refuse(`the option ${name} is repeated`)
    options.set(name, value)
  }
  const type = oneOf(options.get('type') ?? 'lww', fieldTypes)
  const words = options.get('words')?.split(',')
  if (words && (words.length !== 2 || words.includes('') || words[0] === words[1]))
    refuse('expected two words, such as words=ON,OFF')
  const scale = Number(options.get('scale') ?? 1)
  if (!(scale > 0 && Number.isFinite(scale))) refuse('scale must be a positive number')
  const member = options.get('json')?.split('.') ?? []
  const exceptions = options.get('except')?.split(',').map(parseFilter) ?? []
  return { type, words, scale, member, exceptions, format: formatOf(type, options), retain: options.has('retain') }
}

function formatOf(type: Rule['type'], options: ReadonlyMap<string, string>): Rule['format'] {
  const required = new Set<Rule['format']>()
  if (options.has('as')) required.add(oneOf(options.get('as'), formats))
  if (options.has('words') || type.endsWith('Flag')) required.add('boolean')
  if (options.has('scale') || takesTotals(type)) required.add('number')
  if (required.size > 1) refuse(`the options require both ${[...required].join(' and ')}`)
  return [...required][0] ?? 'auto'
}

function oneOf<const T extends string>(text: string | undefined, choices: readonly T[]): T {
  return choices.find((choice) => choice === text) ?? refuse(`expected one of ${choices.join(', ')}, got "${text}"`)
}
