/** Topic levels, and filters whose wildcard is `+`. */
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

/** Returns the levels that the wildcards match, or undefined if the topic does not match. */
export function matchTopic(filter: readonly string[], levels: readonly string[]): string[] | undefined {
  if (filter.length !== levels.length || (filter[0] === '+' && levels[0]?.startsWith('$'))) return undefined
  if (!filter.every((level, i) => level === '+' || level === levels[i])) return undefined
  return levels.filter((_, i) => filter[i] === '+')
}

/** Replaces the wildcards of a filter. Throws `MQTT_TOPIC`. */
export function fillTopic(filter: readonly string[], captures: readonly string[]): string {
  let next = 0
  const topic = filter.map((level) => (level === '+' ? topicLevel(captures[next++] ?? '') : level)).join('/')
  if (filter[0] === '+' && topic.startsWith('$')) fail('MQTT_TOPIC', `the topic ${topic} is reserved for the broker`)
  return topic
}

/** An upper bound for the size of a PUBLISH packet without its payload. */
export const packetOverhead = (topic: string): number => byteLength(topic) + 10

const encoder = new TextEncoder()
const byteLength = (text: string): number => encoder.encode(text).length
