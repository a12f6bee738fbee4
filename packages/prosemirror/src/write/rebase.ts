/**
 * Rebases steps that were made while the editor was out of date, as during an IME composition, onto the current text.
 * They never delete content that the editor had not shown.
 */

import { diff } from '@joinery/core/internal/diff'
import type { Node } from 'prosemirror-model'
import { Mapping, ReplaceStep, type Step, StepMap, Transform } from 'prosemirror-transform'
import { type Range, refit, targetOf } from './refit.ts'

/** A pair of corresponding positions in the outdated and the current document. */
export type Pin = readonly [outdated: number, present: number]

/** Flattens a node into one token per position. */
function tokensOf(node: Node): string[] {
  return node.children.flatMap((child) => {
    if (child.text !== undefined) return child.text.split('')
    const name = child.isTextblock ? 'text' : child.type.name
    return child.isLeaf ? `<${name}/>` : [`<${name}>`, ...tokensOf(child), `</${name}>`]
  })
}

/** Diffs the two documents outwards from the caret, so that nearby text still matches after large edits elsewhere. */
function mapBetween(outdated: Node, present: Node, [a, b]: Pin): StepMap {
  const [old, next] = [tokensOf(outdated), tokensOf(present)]
  const left = diff(old.slice(0, a).reverse(), next.slice(0, b).reverse()).reverse()
  const right = diff(old.slice(a), next.slice(b))
  const ranges = left.flatMap(({ from, to, nextFrom, nextTo }) => [a - to, to - from, nextTo - nextFrom])
  for (const { from, to, nextFrom, nextTo } of right) {
    // Merge ranges that meet at the caret, because the ranges of a `StepMap` must not be adjacent.
    const [start = a + from, size = 0, nextSize = 0] = from === 0 && left.at(-1)?.from === 0 ? ranges.splice(-3) : []
    ranges.push(start, size + to - from, nextSize + nextTo - nextFrom)
  }
  return new StepMap(ranges)
}

export class Rebase {
  readonly tr: Transform
  /** False if a formatting step had to be left out. */
  isComplete = true
  /** Maps positions in the next step's original document to positions in `tr.doc`. */
  #mapping: Mapping

  constructor(outdated: Node, present: Node, pin: Pin = [0, 0]) {
    this.tr = new Transform(present)
    this.#mapping = new Mapping([mapBetween(outdated, present, pin)])
  }

  map(position: number): number {
    return this.#mapping.map(position, -1)
  }

  repeat(step: Step): void {
    const { tr } = this
    const count = tr.steps.length
    const isExact = step instanceof ReplaceStep ? this.#replace(step) : this.#format(step)
    const mapping = new Mapping([step.getMap().invert()])
    mapping.appendMapping(this.#mapping)
    for (const map of tr.mapping.maps.slice(count))
      mapping.appendMap(map, isExact && map === tr.mapping.maps.at(-1) ? 0 : undefined)
    this.#mapping = mapping
  }

  /** Rebases a formatting step, skipping it if its target was deleted. Returns whether plain mapping sufficed. */
  #format(step: Step): boolean {
    if (this.#tryStep(step.map(this.#mapping))) return true
    const target = targetOf(step)
    const remains = target && this.#remainsOf(target.from, target.to)
    const [first, last] = [remains?.[0], remains?.at(-1)]
    if (!remains || (first && last && !refit(this.tr, step, { from: first.from, to: last.to }))) this.isComplete = false
    return false
  }

  #tryStep(step: Step | null): boolean {
    try {
      return step !== null && this.tr.maybeStep(step).failed === null
    } catch {
      // A remote change broke the structure that the step needs. The caller adapts the step or reports it.
      return false
    }
  }

  /** Rebases a replace step. Returns whether its slice was inserted unchanged. */
  #replace({ from, to, slice }: ReplaceStep): boolean {
    const [first = { from: this.map(from), to: this.map(from) }, ...others] = this.#remainsOf(from, to)
    for (const range of others.reverse()) this.tr.delete(range.from, range.to)
    if (this.#tryStep(new ReplaceStep(first.from, first.to, slice))) return true
    this.tr.replace(first.from, first.to, slice)
    return false
  }

  /** Returns the surviving parts of a range, excluding remote insertions. */
  #remainsOf(from: number, to: number): Range[] {
    const ranges: { from: number; to: number }[] = []
    for (let token = from; token < to; token += 1) {
      const { pos, deletedAfter } = this.#mapping.mapResult(token, 1)
      const last = ranges.at(-1)
      if (deletedAfter) continue
      if (last?.to === pos) last.to += 1
      else ranges.push({ from: pos, to: pos + 1 })
    }
    return ranges
  }
}
