// Release test: takes several seconds.
/**
 * Calls every member of every type with likely and unlikely arguments, and writes into whatever it returns. Afterwards
 * the replicas agree, or the call was refused and has changed nothing.
 */
import { describe, expect, it } from 'vitest'
import { type Container, lww, orMap } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { documentOf, membersOf, type Subject, subjects } from './subjects.ts'

/** A value under test, with a second replica. */
interface Pair {
  readonly handle: object
  /** Runs a task where edits are allowed, and sends its result to the other replica. */
  edit(task: () => void): void
  /** Whether edits outside `edit` have to be refused. */
  readonly needsChange: boolean
  /** The data of the first replica. */
  shown(): string
  /** Whether both replicas show and would store the same. */
  agrees(): boolean
}

function comparing<R>(ann: R, bob: R, store: (replica: R) => Uint8Array): Pick<Pair, 'shown' | 'agrees'> {
  const state = (replica: R): string => `${JSON.stringify(replica)} ${store(replica)}`
  return { shown: () => JSON.stringify(ann), agrees: () => state(ann) === state(bob) }
}

function inDocuments({ spec, fill }: Subject, isInMap: boolean): Pair {
  const field = isInMap ? orMap(spec) : spec
  const [ann, bob] = [documentOf(field, 'ann'), documentOf(field, 'bob')]
  const edit = (task: () => void): void => {
    const bytes = ann.change(task)
    if (bytes !== undefined) bob.apply(bytes)
  }
  const { value } = ann.root
  const handle = isInMap ? (value as { open(key: string): object }).open('key') : (value as object)
  edit(() => fill(handle))
  // So that the code which records inverses and patches runs, too.
  ann.undoManager()
  ann.subscribe(() => {})
  return { handle, edit, needsChange: true, ...comparing(ann, bob, (doc) => doc.snapshot()) }
}

function alone({ alone: make, fill }: Subject): Pair {
  const [ann, bob] = ['ann', 'bob'].map((name) => make?.(testActor(name))) as [Container, Container]
  const edit = (task: () => void): void => {
    task()
    bob.join(ann.takeDelta())
  }
  edit(() => fill(ann))
  return { handle: ann, edit, needsChange: false, ...comparing(ann, bob, (value) => value.encode()) }
}

/** Lists of arguments. For each member at least one of them is valid. */
function argumentLists({ handle }: Pair): unknown[][] {
  const id = 'idAt' in handle ? (handle as { idAt(index: number): string }).idAt(0) : 'a'
  const head = { type: 'heading' }
  // biome-ignore format: one list per line would fill a page.
  return [
    [], [1], [-1], [null], [0, 1], [1, 'x'], [0, 1, 'x'], [0, 1, head], [0, 1, []], [1, head], [0, ['x']],
    [0, 1, new Date(0)], [0, 'x', { bold: new Date(0) }], [['a'], [new Date(0)]],
    [id], [id, 'b'], [id, ['x']], [undefined, [], 'x'], ['<'], ['a', { title: 'x' }],
    ['a', { titel: 'x' }], ['a', lww()], [{ title: 'x' }], [undefined, lww()], [['a'], 0, 1], [['b']],
    [['b'], () => 1], [() => true], [testActor('bob').id, 1],
  ]
}

/** Overwrites plain data at any depth, as far as it is not frozen. */
function scribble(value: unknown): void {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return
  if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) return
  for (const [key, member] of Object.entries(value)) {
    scribble(member)
    Reflect.set(value, key, 'scribbled')
  }
}

/** These return objects that are only good for comparing. */
const OPAQUE = ['versions', 'structure']

/** Reads a property or calls a method. Returns whether that was accepted. */
function use(handle: object, name: string, args: unknown[]): boolean {
  // Most calls are refused, and stack traces would take most of the time.
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  try {
    const member: unknown = Reflect.get(handle, name)
    const result: unknown = typeof member === 'function' ? member.apply(handle, args) : member
    if (!OPAQUE.includes(name)) scribble(result)
    return true
  } catch {
    // The caller checks that a refusal has changed nothing.
    return false
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}

/** Only for values outside documents, or only for types that can be reset. */
const MAY_REFUSE = ['encode', 'takeDelta', 'join', 'observedReset', 'clear']

/** Their edits have several steps. If the application catches an error within its change, the first steps stay. */
const COMPOUND = ['json', 'richText']

/** Returns the faults of one member, among them that no call was accepted. */
function walk(subject: Subject, make: () => Pair, name: string): string[] {
  const faults: string[] = []
  let pair = make()
  const before = pair.shown()
  const lists = typeof Reflect.get(pair.handle, name) === 'function' ? argumentLists(pair) : [[]]
  let wasAccepted = MAY_REFUSE.includes(name)
  for (const args of lists) {
    const fault = (what: string) => faults.push(`${name}(${JSON.stringify(args).slice(1, -1)}) ${what}`)
    if (pair.needsChange) {
      use(pair.handle, name, args)
      if (pair.shown() !== before) fault('changed the data outside a change')
    }
    let isAccepted = false
    // The refusal is caught inside the change, so that no rollback hides what it has left behind.
    pair.edit(() => {
      isAccepted = use(pair.handle, name, args)
    })
    wasAccepted ||= isAccepted
    const after = pair.shown()
    if (after === before) continue
    if (!pair.agrees()) fault(`left ${after} on one replica only`)
    if (!isAccepted && !COMPOUND.includes(subject.name)) fault(`was refused, but left ${after}`)
    pair = make()
  }
  if (!pair.agrees()) faults.push(`${name} changed the stored state of one replica only`)
  return wasAccepted ? faults : [...faults, `${name} accepted none of the arguments`]
}

describe.each(subjects)('every member of $name', (subject) => {
  const faultsOf = (make: () => Pair): string[] => {
    const { handle, needsChange } = make()
    // Whoever takes a delta has to send it, as `edit` does.
    const names = membersOf(handle, subject.section).filter((name) => needsChange || name !== 'takeDelta')
    return names.flatMap((name) => walk(subject, make, name))
  }

  it('keeps replicas equal as a field', () => {
    expect(faultsOf(() => inDocuments(subject, false))).toEqual([])
  })

  it.runIf(process.env.JOINERY_SOAK && subject.spec.resettable)('keeps replicas equal under the key of a map', () => {
    expect(faultsOf(() => inDocuments(subject, true))).toEqual([])
  })

  it.runIf(subject.alone)('keeps replicas equal without a document', () => {
    expect(faultsOf(() => alone(subject))).toEqual([])
  })
})
