// Release test: many random histories.
import assert from 'node:assert/strict'
import { type SeededRandom, seededRandom, testActor } from '@joinery/testing'
import { getIssues } from '@placemarkio/check-geojson'
import { kinks } from '@turf/kinks'
import { expect, it } from 'vitest'
import type { Geometry, Position } from '../../src/geojson.ts'
import { Doc, purge, purgeExpired } from '../../src/index.ts'
import { fractionOf, positionsIn, RandomEdits, TYPES } from './random-edits.ts'
import { Surveyor, schema, sharing, sync } from './support.ts'

const HISTORIES = process.env.JOINERY_SOAK ? 10_000 : 210

function forSeeds(count: number, run: (random: SeededRandom, edits: RandomEdits, first: Geometry) => void): void {
  for (let seed = 1; seed <= count; seed += 1) {
    const random = seededRandom(seed)
    const edits = new RandomEdits(random)
    try {
      run(random, edits, edits.geometry(TYPES[seed % 7]))
    } catch (cause) {
      throw new Error(`seed ${seed}`, { cause })
    }
  }
}

/** Describes a geometry regardless of where its rings begin and how they are wound. */
function outline(geometry: unknown): string {
  return JSON.stringify(geometry, (_, value) => {
    const isRing =
      Array.isArray(value) && value.length > 3 && typeof value[0][0] === 'number' && `${value[0]}` === `${value.at(-1)}`
    return isRing
      ? value
          .slice(1)
          .map((to, i) => `${[to, value[i]].sort()}`)
          .sort()
      : value
  })
}

/** Makes a random edit, and checks that it reads back as it was written. Returns whether it was a drag. */
function editRandomly(person: Surveyor, random: SeededRandom, edits: RandomEdits): boolean {
  const kind = random.below(12)
  const { geometry } = person
  if (!geometry) person.edit((map) => map.restore('f'))
  else if (kind === 0) person.edit((map) => map.translate('f', [1 + random.below(2), random.below(2)]))
  else {
    let wanted = kind === 1 ? edits.geometry() : edits.edit(geometry)
    while (random.below(4) === 0) wanted = edits.edit(wanted)
    person.draw(wanted)
    assert.equal(outline(person.geometry), outline(wanted))
    assert.equal(person.draw(wanted), undefined)
  }
  return kind === 0
}

it('merges to valid GeoJSON, with vertices only where somebody put them', { timeout: 1_200_000 }, () => {
  forSeeds(HISTORIES, (random, edits, first) => {
    const [ann, ben] = sharing(first)
    const cem = new Surveyor('cem')
    cem.pull(ann)
    let isDragged = false
    for (let steps = 2 + random.below(12); steps > 0; steps -= 1) {
      const [person, other] = random.shuffle([ann, ben, cem]) as [Surveyor, Surveyor]
      const kind = random.below(20)
      if (kind < 3) person.pull(other)
      else if (kind < 6) person.undo[kind === 5 ? 'redo' : 'undo']()
      else if (kind === 6) person.edit((map) => map.delete('f'))
      else if (editRandomly(person, random, edits)) isDragged = true
    }
    ben.doc.apply(cem.doc.snapshot())
    sync(ann, ben)
    const loaded = Doc.load(ann.doc.snapshot(), { schema, actor: testActor('dan') }).root.map.toJSON()
    assert.deepEqual(loaded, ann.map.toJSON())
    assert.deepEqual(getIssues(JSON.stringify(loaded)), [])
    const placeOf = isDragged ? fractionOf : (position: Position) => position
    for (const position of positionsIn(loaded)) {
      assert.deepEqual(placeOf(position), placeOf(edits.drawn[position[2] as number] as Position))
    }
    editRandomly(ann, random, edits)
  })
})

it('shows every new vertex after a merge, or lists it as a conflict', { timeout: 1_200_000 }, () => {
  forSeeds(HISTORIES / 2, (random, edits, first) => {
    const people = sharing(first)
    const originals = edits.drawn.length
    for (const person of people) for (let i = random.below(3); i >= 0; i -= 1) editRandomly(person, random, edits)
    const serials = (value: unknown) => positionsIn(value).map(([, , serial = 0]) => serial)
    const added = serials(people.map(({ geometry }) => geometry)).filter((serial) => serial >= originals)
    sync(...people)
    const found = serials([people[0].geometry, people[0].map.conflicts()])
    assert.deepEqual(
      added.filter((serial) => !found.includes(serial)),
      [],
    )
  })
})

it('undoes and redoes any series of edits', { timeout: 1_200_000 }, () => {
  forSeeds(HISTORIES / 5, (random, edits, first) => {
    const [ann] = sharing(first)
    const states = [undefined, ann.geometry]
    while (states.length < 8) {
      const version = ann.doc.versionHash()
      editRandomly(ann, random, edits)
      if (ann.doc.versionHash() !== version) states.push(ann.geometry)
    }
    for (const step of ['undo', 'redo', 'undo'] as const) {
      for (const state of states.reverse().slice(1)) {
        ann.undo[step]()
        assert.deepEqual([ann.geometry, ann.map.conflicts()], [state, []])
      }
    }
  })
})

it('finds the same self-intersections as Turf', () => {
  forSeeds(100, (_, edits) => {
    const geometry = edits.geometry('Polygon') as Extract<Geometry, { type: 'Polygon' }>
    const kinds = sharing(geometry)[0]
      .map.problems()
      .map(({ kind }) => kind)
    expect(kinds.includes('self-intersection')).toBe(kinks(geometry).features.length > 0)
  })
})

it('keeps an edit that a purge had not seen, as if there had been no purge', { timeout: 1_200_000 }, () => {
  forSeeds(HISTORIES, (random, edits, first) => {
    const [ann, ben] = sharing(first)
    for (let left = random.below(4); left > 0; left -= 1) editRandomly(ann, random, edits)
    sync(ann, ben)
    const before = ann.geometry
    if (random.below(2) === 0) ann.edit(purge)
    assert.deepEqual(ann.geometry, before)
    editRandomly(ben, random, edits)
    const late = ben.geometry
    if (random.below(2) === 0 && outline(late) !== outline(before)) {
      ann.edit((map) => map.delete('f'))
      purgeExpired(ann.doc, { ageMsMax: 0 })
    }
    ben.pull(ann)
    sync(ann, ben)
    assert.deepEqual([ann.geometry, ann.map.conflicts()], [late, []])
  })
})
