/** Validates the result of a suggestion. This reads the whole text, so it is skipped for typing and most splits. */
import { isSameJson, type JsonValue, type RichText } from '@joinery/core'
import { type SuggestedPart, suggestions } from '@joinery/core/suggestions'
import type { Schema } from 'prosemirror-model'
import { ReplaceStep, type Step } from 'prosemirror-transform'
import type { Binding } from '../binding.ts'
import { countLeaves } from '../layout/leaves.ts'
import type { Edit } from '../write/edit.ts'

/** Call before suggesting an edit. Returns a function to call afterwards, which returns any reason for refusal. */
export function guard(text: RichText, { doc, steps }: Edit, { layout }: Binding): () => string | undefined {
  const { schema } = doc.type
  const changesBlockCount = countLeaves(doc) !== layout.leafCount
  const mayRestructure = changesBlockCount || !steps.every(isInline)
  const content = changesBlockCount && !steps.every(isSplit) ? contentOf(text) : undefined
  const mustStayValid = mayRestructure && hasSuggestedStructure(text) && isValidIfAccepted(text, schema)
  return () => {
    if (content !== undefined && !isSameJson(content, contentOf(text)))
      return 'This edit cannot be suggested without changing the text.'
    return mustStayValid && !isValidIfAccepted(text, schema)
      ? 'Accept or reject the suggestions here first.'
      : undefined
  }
}

const isInline = (step: Step): boolean => step instanceof ReplaceStep && !step.slice.content.firstChild?.isBlock

/** Detects a plain block split (Enter). It only inserts a marker, so the content check is unnecessary. */
const isSplit = (step: Step): boolean =>
  step instanceof ReplaceStep && step.from === step.to && step.slice.size === 2 * step.slice.openStart

const contentOf = (text: RichText): JsonValue => text.toJSON().content as JsonValue

const hasSuggestedStructure = (text: RichText): boolean =>
  suggestions(text).all.some(({ parts }) => parts.some(changesStructure))

const changesStructure = ({ kind, text, block, inside }: SuggestedPart): boolean =>
  (block ?? inside) !== undefined || (kind === 'deletion' && text.includes('\n'))

function isValidIfAccepted(text: RichText, schema: Schema): boolean {
  const accepted = suggestions(text).toJSON()
  try {
    schema.nodeFromJSON({ ...accepted, type: schema.topNodeType.name }).check()
    return true
  } catch (error) {
    if (error instanceof RangeError) return false
    throw error
  }
}
