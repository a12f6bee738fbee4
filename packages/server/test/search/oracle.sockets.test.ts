// Integration test: restarts servers.
/** Compares search with a scan of a model, through edits, deletions, role changes and restarts. */
import { memoryStore } from '@joinery/storage/memory'
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { startPeople } from '../live/people.ts'
import { search } from './support.ts'

const WORDS = ['log', 'Login', 'logout', 'Café', 'cafeteria', 'naïve', 'render()', 'x-ray', '画面', '面接', '42']
const TYPED = ['log', 'LOGIN', 'cafe', 'café log', 'naive', 'ray', 'render(', '面', '画面', '4', 'og']
const LABELS = ['bug', 'ui']

interface Model {
  title: string
  body: string
  labels: string[]
  isShared: boolean
}

const wordsOf = (text: string): string[] =>
  text
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .match(/[\p{L}\p{N}]+/gu) ?? []

function matches({ title, body }: Model, typed: string): boolean {
  const has = (term: string) => (word: string) =>
    /\p{sc=Han}/u.test(term) ? word.includes(term) : word.startsWith(term)
  return wordsOf(typed).every((term) => wordsOf(`${title} ${body}`).some(has(term)))
}

test.each([1, 2, 3])('finds what a scan finds, with seed %i', async (seed) => {
  const random = seededRandom(seed)
  const pick = <T>(all: readonly T[]): T => all[random.below(all.length)] as T
  const sentence = (): string => random.shuffle(random.some(WORDS, 1, 4)).join(' ')
  const [store, models] = [memoryStore(), new Map<string, Model>()]
  let at = await startPeople({ store })
  await at.call('backend', 'PUT', 'access/rules', { documents: 'issue/*', who: 'user:anna', role: 'owner' })
  let found = 0
  for (let step = 0; step < 150; step += 1) {
    const id = `issue/${random.below(12)}`
    const [path, model, kind] = [`docs/${encodeURIComponent(id)}`, models.get(id), random.below(20)]
    if (kind === 0) {
      await at.sync.close()
      at = await startPeople({ store })
    } else if (model && kind < 3) {
      await at.call('anna', 'DELETE', path)
      models.delete(id)
    } else if (model && kind < 9) {
      model.isShared = !model.isShared
      if (model.isShared) await at.call('anna', 'PUT', `${path}/access/user:ben`, { role: 'reader' })
      else await at.call('anna', 'DELETE', `${path}/access/user:ben`)
    } else {
      const [title, body, labels] = [sentence(), sentence(), random.some(LABELS, 1, 2)]
      const typed = (type: string, value: unknown) => ({ type, value })
      const value = { title: typed('lww', title), body: typed('text', body), labels: typed('orset', labels) }
      expect((await at.call('anna', 'PUT', path, { type: 'doc', value })).status).toBeLessThan(300)
      models.set(id, { title, body, labels, isShared: model?.isShared ?? false })
    }
    const [who, q, label] = [pick(['backend', 'anna', 'ben']), pick(TYPED), pick([...LABELS, undefined])]
    const where = JSON.stringify({ labels: label })
    const { json } = await search(at, who, { q, in: 'title,body', fields: 'labels', where, sort: 'id' })
    const wanted = [...models]
      .filter(([, each]) => (who !== 'ben' || each.isShared) && (!label || each.labels.includes(label)))
      .flatMap(([name, each]) => (matches(each, q) ? name : []))
      .sort(new Intl.Collator('en', { numeric: true }).compare)
    expect(json, `step ${step}`).toMatchObject({ items: wanted.map((name) => ({ id: name })), total: wanted.length })
    found += wanted.length
  }
  expect(found).toBeGreaterThan(100)
})
