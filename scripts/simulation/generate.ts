/** Turns a seed into a history. The seed also picks the features and the weight of each action. */
import { seededRandom } from '../../packages/testing/src/random.ts'
import { actions, isAllowed } from './actions.ts'
import type { Feature, History, Step } from './history.ts'
import { pickFeatures } from './pick-features.ts'

const STEPS = 50
const WAITS_MS = [0, 0, 1, 3, 10, 10, 30, 30, 100, 100, 300, 1_500]
/** Longer than any timeout of the client. */
const LONG_WAIT_MS = 40_000

/** Sequences that chance alone rarely produces. An apostrophe hands a step to the next page. */
const PHRASES = [
  "heal stallServer insert insert' crashServer cut resumeServer",
  "heal stallServer insert insert' cut' resumeServer reload' reconnect'",
  "heal crashServer insert insert' loseDevice resumeServer",
  "cut' remove insert' undo reconnect'",
  'stallDownloads insert cut crashPage insert reconnect',
  'heal insert insert insert insert insert cut cutPower insert',
  "heal stallDisk insert' insert cut crashPage repairDisk insert",
  "heal stallDisk insert'' cut insert crashPage' repairDisk crashPage",
  "heal insert' insert' insert' insert' insert cut crashPage insert",
  "heal cut insert remove' remove' insert' passDays insert' insert' insert reconnect",
  'heal stallDownloads insert cut passDays insert reconnect',
  'heal httpRead httpCut httpInsert remove insert insert insert passDays insert insert httpInsert heal',
  'heal httpStall httpInsert httpCut insert passDays insert insert insert httpInsert heal',
  "heal addDevice removeDevice insert insert' reconnect",
  'heal beginOnNewDevice visitLobby',
  'heal addDevice beginOnNewDevice removeDevice visitLobby',
  "heal expel insert' insert''",
  "heal backUp cut'' expel cut' restore reconnect insert reconnect'' insert'' reload'' cut'' reconnect'",
  "heal backUp cut' deploy insert insert cut cut'' restore reconnect' insert' insert' reconnect",
  "heal backUp cut' insert insert'' cut cut'' restore reconnect' deploy' insert' insert' reconnect",
].map((phrase) =>
  phrase.split(' ').map((word) => ({ action: word.replaceAll("'", ''), offset: word.split("'").length - 1 })),
)

interface Selection {
  /** Replaces the features that the seed would pick. */
  readonly only?: readonly Feature[] | undefined
  /** Precedes the features that the seed picks. */
  readonly including?: readonly Feature[] | undefined
}

export function generate(seed: number, { only, including = [] }: Selection = {}): History {
  const random = seededRandom(seed)
  const pick = <Item>(items: readonly Item[]) => items[random.below(items.length)]!
  const features = only ?? pickFeatures(random, including)
  const urn = Object.entries(actions)
    .filter(([, { weight }]) => weight > 0)
    .flatMap(([action, { weight }]) =>
      Array.from({ length: weight * pick([1, 1, 2, 3]) }, () => [{ action, offset: 0 }]),
    )
  const allowed = [...urn, ...PHRASES, ...PHRASES].filter((phrase) =>
    phrase.every(({ action }) => isAllowed(action, features)),
  )
  const steps: Step[] = []
  while (steps.length < STEPS) {
    const [phrase, page, place] = [pick(allowed), random.below(60), random.below(1_000)]
    for (const { action, offset } of phrase) {
      const choices = [place, random.below(1_000), random.below(1_000)] as const
      const waitMs = phrase.length > 1 ? 80 : random.below(80) === 0 ? LONG_WAIT_MS : pick(WAITS_MS)
      steps.push({ id: steps.length, action, page: page + offset, choices, waitMs })
    }
  }
  return { seed, features, steps }
}
