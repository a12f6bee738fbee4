/** Lists conflicts and problems by feature, and marks those of the selected feature on the map. */
import type { FeatureConflict, FeatureProblem } from '@joinery/core/geojson'
import * as L from 'leaflet'
import { randomId } from '../../../todo/src/settings.ts'
import type { Editor } from '../editor.ts'
import { describeConflict } from '../model/conflicts.ts'
import { titleOf } from '../model/schema.ts'
import { button, countFeatures, h, listIn } from '../ui/dom.ts'
import { shapesOf } from '../view/shapes.ts'
import { addPane } from '../view/view.ts'
import { reveal } from './feature-list.ts'

type Finding = FeatureConflict | FeatureProblem
type Card = ReturnType<typeof cardOf>

const CARDS_MAX = 50

const PROBLEMS: Record<FeatureProblem['kind'], string> = {
  'self-intersection': 'The outline crosses itself. Drag a vertex to untangle it.',
  'hole-outside': 'A hole lies outside its polygon. Drag its vertices inside.',
  degenerate: 'The shape has no length or width. Drag a vertex away.',
  'out-of-range': 'A position is beyond ±180° or ±90°.',
  'crosses-antimeridian': 'An edge spans more than 180° of longitude.',
  'repeated-id': 'Another feature in this layer has the same id.',
  unreadable: 'Another program has overwritten this feature.',
}

const isConflict = (finding: Finding): finding is FeatureConflict => !(finding.kind in PROBLEMS)

export function review(editor: Editor, view: L.Map): HTMLElement {
  const [list, total] = [h('ul'), h('small')]
  const element = h(
    'section',
    { className: 'review' },
    h('div', { className: 'row' }, h('h2', {}, 'To review'), total),
    list,
  )
  const show = listIn(list, (card: Card) => renderCard(editor, view, card))
  const marks = L.layerGroup().addTo(view)
  const style = { pane: addPane(view, 'findings', 425), className: 'finding', interactive: false }
  editor.watch(() => {
    const findings = [...editor.map.conflicts(), ...editor.map.problems()]
    const about = (key: string | undefined) => findings.filter((each) => each.key === key)
    const selected = about(editor.state.selected)
    const keys = [...new Set([...selected, ...findings].map(({ key }) => key))]
    element.hidden = keys.length === 0
    total.textContent = countFeatures(keys.length)
    show(keys.slice(0, CARDS_MAX).map((key) => cardOf(editor, key, about(key))))
    marks.clearLayers()
    for (const shape of selected.flatMap((each) => shapesOf(placeOf(each), style))) shape.addTo(marks)
  })
  return element
}

function placeOf(finding: Finding) {
  if (finding.kind === 'geometry') return finding.value
  const coordinates = finding.kind === 'vertex' ? finding.value : 'position' in finding && finding.position
  return coordinates ? { type: 'Point' as const, coordinates } : null
}

function cardOf({ map, canEdit }: Editor, key: string, findings: readonly Finding[]) {
  const feature = map.get(key)
  const conflicts = findings
    .filter(isConflict)
    .flatMap((conflict) => (feature ? { conflict, text: describeConflict(feature, conflict) } : []))
  const problems = [...new Set(findings.flatMap((each) => (isConflict(each) ? [] : each.kind)))]
  return { key, title: feature ? titleOf(feature) : key, canEdit, conflicts, problems }
}

function renderCard(editor: Editor, view: L.Map, { key, title, canEdit, conflicts, problems }: Card): HTMLElement {
  // `resolve` clears all conflicts of the feature.
  const keep = conflicts.length === 1 ? 'Keep as shown' : `Keep all ${conflicts.length} as shown`
  return h(
    'li',
    { className: 'warning' },
    button(title, () => reveal(editor, view, key), 'link'),
    ...conflicts.flatMap(({ conflict, text }) => [
      h('p', {}, text),
      canEdit && button('Use the other', () => editor.change((map) => map.prefer(conflict))),
    ]),
    canEdit &&
      conflicts.length > 0 &&
      h(
        'p',
        {},
        button(keep, () => editor.change((map) => map.resolve(key))),
      ),
    ...problems.map((kind) => h('p', {}, PROBLEMS[kind])),
    canEdit &&
      problems.includes('repeated-id') &&
      button('Assign a new id', () => editor.update(key, { id: randomId() })),
  )
}
