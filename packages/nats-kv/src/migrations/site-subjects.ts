import type { StreamConfig } from '@nats-io/jetstream'

/**
 * Up to 0.4.0, agents on NATS 2.9 published on a subject per site. Returns that subject if the stream dates from then,
 * because it may hold operations that other sites have not fetched, or whose stamps were not stored.
 */
export function formerSubjects({ subjects = [] }: Partial<StreamConfig>, subject: string, domain = ''): string[] {
  return domain !== '' && subjects.includes(`${subject}.site.*`) ? [`${subject}.site.${domain}`] : []
}
