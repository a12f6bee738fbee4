/** What each author meant, and which edits the faults were allowed to take. It uses no code of the product. */
import { type Content, type Mark, marksIn, nameOf } from './place.ts'

export class Edit {
  /** A device, or the back end. */
  readonly author: string
  /** Undefined for an edit during a sign-in, which may belong to either user. */
  user: string | undefined
  /** The author's own copy. An `unflushed` one survives its page, but not a power cut. */
  local: 'none' | 'memory' | 'unflushed' | 'durable'
  isSaved = false
  /** The edit was refused, or lost its last certain copy. It may or may not have an effect. */
  isExcused = false
  /** Its device had been removed, and all others knew that. It must have no effect. */
  isForbidden = false
  /** The removed devices that must not be able to read it. */
  hiddenFrom: readonly string[] = []
  /** The marks by which its author would recognize it among the refused edits. */
  readonly words: Mark[] = []

  constructor(author: string, local: Edit['local']) {
    this.author = author
    this.local = local
  }

  loseLocalCopy(): void {
    this.local = 'none'
    this.isExcused ||= !this.isSaved
  }

  loseServerCopy(): void {
    this.isSaved = false
    this.isExcused ||= this.local === 'none'
  }
}

interface Event {
  /** `edit` is an edit inside a record. */
  readonly effect: 'remove' | 'restore' | 'move' | 'edit'
  readonly edit: Edit
}

export interface Intention {
  readonly edit: Edit
  /** The place as the author saw it afterwards. */
  readonly target: Content
  /** What people did to the mark later. */
  readonly events: Event[]
}

export class Ledger {
  readonly edits: Edit[] = []
  readonly intentions = new Map<Mark, Intention>()
  /** Every undo and redo, including those without a visible effect. */
  readonly undos: Edit[] = []
  /** The codes with which pages have reported refused edits. */
  readonly refusals = new Set<string>()
  hasPurged = false
  /** The removed devices of which all others know. */
  readonly #shutOut = new Set<string>()
  #backedUp: readonly string[] = []

  begin(author: string, local: Edit['local']): Edit {
    const edit = new Edit(author, local)
    edit.isForbidden = this.#shutOut.has(author)
    if (!this.#shutOut.has(author)) edit.hiddenFrom = [...this.#shutOut]
    this.edits.push(edit)
    return edit
  }

  shutOut(device: string): void {
    this.#shutOut.add(device)
  }

  /** A backup has the removals that hold now, so they outlast restores and forks. */
  removalsAreBackedUp(): void {
    this.#backedUp = [...this.#shutOut]
  }

  /** The server has lost changes, so a device that has been away may not learn of the later removals in time. */
  removalsMayBeLost(): void {
    for (const device of this.#shutOut) if (!this.#backedUp.includes(device)) this.#shutOut.delete(device)
    for (const edit of this.edits) edit.isForbidden &&= this.#shutOut.has(edit.author)
  }

  /** Somebody has accepted another key log, which may share everything with the devices of later removals again. */
  removalsMayBeUndone(): void {
    this.removalsMayBeLost()
    for (const edit of this.edits) edit.hiddenFrom = edit.hiddenFrom.filter((device) => this.#shutOut.has(device))
  }

  forbiddenAmong(marks: readonly Mark[]): Mark[] {
    return marks.filter((mark) => this.intentions.get(mark)?.edit.isForbidden)
  }

  /** An owner has made the edits valid that wrote these marks. */
  kept(marks: readonly Mark[]): void {
    for (const mark of this.forbiddenAmong(marks)) this.intentions.get(mark)!.edit.isForbidden = false
  }

  editsOf(author: string): Edit[] {
    return this.edits.filter((edit) => edit.author === author)
  }

  /** Records that an author saw one content, and wanted these marks instead. */
  intend(edit: Edit, seen: Content, marks: readonly Mark[]): void {
    for (const mark of seen.marks) if (!marks.includes(mark)) this.note(mark, 'remove', edit)
    for (const mark of marks.filter((each) => !seen.marks.includes(each))) {
      if (this.intentions.has(mark)) this.note(mark, 'restore', edit)
      else {
        this.intentions.set(mark, { edit, target: { ...seen, marks }, events: [] })
        if (seen.kind !== 'counter') edit.words.push(mark)
      }
    }
    const [, record] = seen.path
    if (record !== undefined) this.note(record, 'edit', edit)
  }

  note(mark: Mark, effect: Event['effect'], edit: Edit): void {
    this.intentions.get(mark)?.events.push({ effect, edit })
  }

  /** Records the visible effect of an undo or redo. Returns the marks that it had no right to add or remove. */
  undone(edit: Edit, before: readonly Content[], after: readonly Content[]): Mark[] {
    this.undos.push(edit)
    return before.flatMap((seen) => {
      const marks = after.find((each) => nameOf(each) === nameOf(seen))?.marks
      if (marks === undefined || `${marks}` === `${seen.marks}`) return []
      const changed = [...marks, ...seen.marks].filter((mark) => marks.includes(mark) !== seen.marks.includes(mark))
      const foreign = changed.filter((mark) => !this.#hasTouched(edit.author, mark))
      this.intend(edit, seen, marks)
      return foreign
    })
  }

  /** Excuses the unsaved edits that an author can find in the text of the refused ones. */
  refused(author: string, text: string): void {
    for (const edit of this.editsOf(author)) {
      edit.isExcused ||= !edit.isSaved && edit.words.every((word) => text.includes(word))
    }
  }

  /** Records the deletion of the document. It may take whatever the server has stored, and must take what it shows. */
  deleted(shown: readonly Mark[], stored: readonly Mark[]): void {
    for (const edit of this.edits)
      edit.isExcused ||= edit.isSaved || marksIn(edit.words.join()).every((mark) => stored.includes(mark))
    const deletion = this.begin('operator', 'none')
    deletion.isSaved = true
    for (const mark of shown) this.note(mark, 'remove', deletion)
  }

  #hasTouched(author: string, mark: Mark): boolean {
    const intention = this.intentions.get(mark)
    return intention !== undefined && [intention, ...intention.events].some(({ edit }) => edit.author === author)
  }
}
