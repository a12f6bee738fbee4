/** Topic levels and filters. `+` stands for one level, and `#`, in any position, for one or more. */
import { fail } from './errors.ts'
import { mqttLimits } from './limits.ts'

export function isTopicLevel(name: string): boolean {
  return Boolean(name) && !/[/+#\p{Cc}\p{Cs}\p{NChar}]/u.test(name) && byteLength(name) <= mqttLimits.levelBytesMax
}

/** Returns `name` if it is a valid level. Brokers disconnect a client that publishes to an invalid topic. */
export function topicLevel(name: string): string {
  if (!isTopicLevel(name))
    fail('MQTT_TOPIC', `${JSON.stringify(name?.slice(0, mqttLimits.levelBytesMax))} is not a valid topic level`)
  return name
}

export const isWildcard = (level: string): boolean => level === '+' || level === '#'

/** Returns the filter as a broker takes it, which allows `#` only at the end. */
export function subscriptionOf(filter: readonly string[]): string {
  return (filter.includes('#') ? filter.slice(0, filter.indexOf('#') + 1) : filter).join('/')
}

/** Returns what each wildcard matches, or undefined if the topic does not match. */
export function matchTopic(filter: readonly string[], levels: readonly string[]): string[] | undefined {
  const [at, extra] = [filter.indexOf('#'), levels.length - filter.length]
  if (extra < 0 || (extra > 0 && at < 0) || isReserved(filter, levels[0])) return undefined
  const parts = extra === 0 ? levels : levels.toSpliced(at, extra + 1, levels.slice(at, at + extra + 1).join('/'))
  if (!filter.every((level, i) => isWildcard(level) || level === parts[i])) return undefined
  return parts.filter((_, i) => isWildcard(filter[i] as string))
}

const isReserved = ([first = '']: readonly string[], topic = ''): boolean => isWildcard(first) && topic.startsWith('$')

/** Returns the levels that the wildcards of a filter stand for. */
export function capturedLevels(filter: readonly string[], captures: readonly string[]): string[] {
  return filter.filter(isWildcard).flatMap((wildcard, i) => {
    const capture = captures[i] ?? ''
    return wildcard === '#' ? capture.split('/') : capture
  })
}

/** Replaces the wildcards of a filter. Throws `MQTT_TOPIC`. */
export function fillTopic(filter: readonly string[], captures: readonly string[]): string {
  capturedLevels(filter, captures).forEach(topicLevel)
  let next = 0
  const topic = filter.map((level) => (isWildcard(level) ? captures[next++] : level)).join('/')
  if (isReserved(filter, topic)) fail('MQTT_TOPIC', `the topic ${topic} is reserved for the broker`)
  return topic
}

/** An upper bound for the size of a PUBLISH packet without its payload. */
export const packetOverhead = (topic: string): number => byteLength(topic) + 10

const encoder = new TextEncoder()
const byteLength = (text: string): number => encoder.encode(text).length
