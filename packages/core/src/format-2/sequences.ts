/** Lists and texts with revocable deletions. In a document of format 1 they behave as their base classes do. */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { isWellFormed } from '../codec/utf8.ts'
import { rewriteText } from '../diff/text.ts'
import type { Container, Decoder, Inverse } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { lookUpElementId } from '../kernel/lists/element-id.ts'
import { Nested } from '../kernel/lists/items.ts'
import type { Content as SavedContent } from '../kernel/lists/local-edits.ts'
import { insertCopies, pasteSequence } from '../kernel/lists/sequence-undo.ts'
import * as $ from '../kernel/members.ts'
import { isPending } from '../kernel/seen.ts'
import { markSharedEdit } from '../kernel/shared-edit-marks.ts'
import { SELF } from '../kernel/site.ts'
import { isReproducible } from '../rich/units.ts'
import type { Rga } from '../types/rga.ts'
import type { Text } from '../types/text.ts'
import type { Host } from './deletions.ts'
import { extension, known, skippingExtension } from './extension.ts'
import { encodedSize, type Hidden, type Hiding, hidden } from './hidden.ts'
import { hiddenChild, ifUnlocked } from './hidden-undo.ts'
import { record, type SequenceClass, withMarks } from './marked-sequence.ts'
import { type Content, clip, endOf, type MarkedRun, type Range } from './marks.ts'
import { withSeparators } from './separated-text.ts'
import { diffsWords } from './word-diff.ts'

/** Converts content that undo has saved. A record needs only its type, because its container was kept. */
function contentOf(saved: SavedContent): Content {
  if (typeof saved === 'string') return saved
  return (saved as JsonValue[][]).map((item) =>
    item.length === 1 ? (item[0] as JsonValue) : new Nested(item[0] as number),
  )
}

function withDeletions(Base: SequenceClass): SequenceClass {
  abstract class Revocable extends withMarks(Base) implements Hiding {
    #isEmptied = false

    /** Ids that the same change has inserted are deleted permanently, since nobody can have edited around them. */
    protected override [$.forget](actor: number, counter: number, count: number): void {
      const { format, first } = this[$.place].site
      if (format !== 2) super[$.forget](actor, counter, count)
      else if (this[record]) for (let i = 0; i < count; i += 1) this.#deleteElement(packDot(actor, counter + i))
      else if (actor !== SELF) this[extension]().delete(packDot(actor, counter), count)
      else if (counter < first) this[extension]().delete(counter, Math.min(count, first - counter))
    }

    #deleteElement(slot: number): void {
      const element = this[$.elementOf](slot)
      if (isPending(this[$.place].site, element)) {
        super[$.forget](dotActor(slot), dotCounter(slot), 1)
        return
      }
      const [moves, container] = [(this as Host)[$.moves], this[record]?.(element)]
      if (moves?.isMoved(element)) moves.markDeleted(element)
      this[extension]().delete(element, 1, container && [new Nested(container[$.tag])])
    }

    /** An emptied value gets all its saved content, even if another user's copy of it has been purged too. */
    override [$.paste](copied: JsonValue): void {
      this.#isEmptied = this[$.place].site.format === 2 && (this.length === 0 || this[$.place].site.repairs.isRescuing)
      try {
        if (super[$.paste]) super[$.paste]?.(copied)
        else pasteSequence(this, copied)
      } finally {
        this.#isEmptied = false
      }
    }

    /** Only the content of purged ids is inserted again. */
    protected override [$.bringBack](first: number, size: number, saved: SavedContent): void {
      if (this[known] === undefined && !this.#isEmptied) {
        insertCopies(this, first, size, saved)
        return
      }
      const purged: [first: number, saved: SavedContent][] = []
      this[$.restored].trace(first, size, (at, offset, count) => {
        const content = contentOf(saved.slice(offset, offset + count))
        for (const rest of this[extension]().cancel({ first: at, count }, content, 'own')) {
          const from = offset + rest.first - at
          purged.push([this.#isEmptied ? rest.first : first + from, saved.slice(from, from + rest.count)])
        }
      })
      for (const [id, content] of purged) insertCopies(this, id, content.length, content)
    }

    override [$.cancel](range: Range, saved: SavedContent): Range[] | undefined {
      return this[known]?.cancel(range, contentOf(saved), 'all')
    }

    [$.keepsContent](element: number): boolean {
      return this[known]?.has(element) === true
    }

    [$.purge](element: number): void {
      if (this[known]?.has(element)) this[known].purge({ first: element, count: 1 })
    }

    [hidden](only?: string): Hidden[] {
      let runs = this[$.sequence].idCount > this.length ? (this[known]?.hidden() ?? []) : []
      if (only !== undefined) {
        const first = this[$.standIn](lookUpElementId(this[$.place].site, only) ?? 0)
        runs = runs
          .filter((run) => run.first <= first && first < endOf(run))
          .map((run) => clip(run, { first, count: 1 }))
      }
      return runs.map((run) => ({
        seconds: run.mark.seconds,
        bytes: () => this.#bytesOf(run),
        purge: (erases) => this[extension]().purge(run, erases),
      }))
    }

    #bytesOf({ first, content = '' }: MarkedRun): number {
      if (typeof content === 'string') return content.length
      const sizes = content.map((item, i) => encodedSize(this[record]?.(first + i)) || JSON.stringify(item).length)
      return sizes.reduce((sum, size) => sum + size, 0)
    }

    /** Inside a deleted record, a reset is part of purging or replacing that record. */
    override [$.reset](): void {
      super[$.reset]()
      if (this[$.place].site.format === 2 && !this[$.shows]()) for (const each of this[hidden]()) each.purge()
    }
  }
  return Revocable
}

export function revocableText(Base: SequenceClass): unknown {
  return class RevocableText extends withSeparators(withDeletions(Base) as typeof Text) {
    /** The base class refuses a malformed text, and writes the fixed bytes of a migration. */
    override set(text: string): void {
      if (!diffsWords(this) || isReproducible(this) || !isWellFormed(text)) super.set(text)
      else rewriteText(this, 0, this.toString(), text)
    }
  }
}

export function revocableList(Base: SequenceClass): unknown {
  return class RevocableList extends skippingExtension(withDeletions(Base) as typeof Rga) {
    [record](element: number): Container | undefined {
      return this.children.get(element)
    }

    [hiddenChild](id: string, tag: number): Container | undefined {
      const element = this[$.named](lookUpElementId(this[$.place].site, id) ?? 0)
      const child = this[$.keepsContent]?.(element) ? this[record](element) : undefined
      return child?.[$.tag] === tag && !this[$.showsChild](child) ? child : undefined
    }

    override [$.childAt](id: string, tag: number): Container | undefined {
      return super[$.childAt](id, tag) ?? ifUnlocked(this[hiddenChild](id, tag))
    }

    override [$.childTouched](child: Container): void {
      if (ifUnlocked(child)) this.children.touch(child)
      else super[$.childTouched](child)
    }

    /** An older state brings only part of a purged record, which undo must not take for its latest content. */
    override [$.read](input: Decoder): Apply {
      const apply = super[$.read](input)
      if (!input.context || input.site.format !== 2) return apply
      return () => {
        apply()
        this.children.retain(
          (element, child) => this[$.showsChild](child) || this[$.keepsContent]?.(element) === true,
          false,
        )
      }
    }

    /** Restores the note that others have edited a record, which a restart forgets while the record is hidden. */
    protected override [$.bringBack](first: number, size: number, saved: SavedContent): void {
      super[$.bringBack]?.(first, size, saved)
      for (const [i, [, , isShared]] of (saved as JsonValue[][]).entries()) {
        const container = isShared && this[$.keepsContent]?.(first + i) && this[record](first + i)
        if (container) markSharedEdit(container)
      }
    }

    /** Redo hides exactly what undo has shown. Edits by others stay in the hidden record. */
    #isRedoing(): boolean {
      const { format, joint } = this[$.place].site
      return format === 2 && joint?.isRedoing === true
    }

    protected override [$.isOthersAt](position: number, inserted?: number): boolean {
      return !this.#isRedoing() && super[$.isOthersAt](position, inserted)
    }

    override [$.spared](inverse: Inverse): readonly string[] {
      return this.#isRedoing() ? [] : super[$.spared](inverse)
    }
  }
}
