// Release test: many random histories.
/** Each edit ends up once in the document, or in `doc.refused`. The seed fixes the steps, but not the timing. */
import { expect, it } from 'vitest'
import { seededRandom } from '../../../testing/src/random.ts'
import { converge, startRoom, type } from './room.ts'

const FIRST = Number(process.env.JOINERY_SEED ?? 1)
const SEEDS = Number(process.env.JOINERY_SEEDS ?? (process.env.JOINERY_SOAK ? 200 : 3))
const STEPS = 60
const limits = { looseEnvelopesMax: 3, changeBytesMax: 150, compactionDelayMsMax: 30, envelopeMsMin: 5 }

it.each(Array.from({ length: SEEDS }, (_, i) => FIRST + i))(
  'neither loses nor doubles an edit, seed %i',
  async (seed) => {
    const random = seededRandom(seed)
    const { ann, ben, witness } = await startRoom(50, limits)
    const typed = ['>']
    for (let step = 0; step < STEPS; step += 1) {
      const [peer, other] = random.below(2) ? [ann, ben] : [ben, ann]
      const { browser } = peer
      const draw = random.below(100)
      if (draw < 60) {
        const letter = String.fromCodePoint(0x100 + step)
        typed.push(letter)
        type(peer.doc, letter)
        if (draw < 45) await peer.showTo(other)
      } else if (draw < 72) peer.giveUp()
      else if (draw < 86) await browser.setOnline(!browser.isOnline)
      else if (draw < 93) await browser.toggleTab()
      else await browser.restart()
    }
    const text = await converge(witness, ann.browser, ben.browser)
    const parked = () =>
      [ann, ben]
        .flatMap(({ doc }) => doc.refused.list.flatMap(({ patches }) => patches))
        .map((patch) => ('value' in patch ? patch.value : ''))
    await expect.poll(() => [...text, ...parked().join('')].sort()).toEqual(typed)
  },
)
