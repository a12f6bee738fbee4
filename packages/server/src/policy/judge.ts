/** Checks the changes of a batch against the policy before they are queued for storage. */
import type { DocumentKey, SessionRefusal, Submission } from '@joinery/sync'
import type { DocumentType } from '../types.ts'
import { askAll } from './ask-all.ts'
import type { Gate, Preview } from './gate.ts'
import { changing } from './requests.ts'

/** The policy's result for each change in a batch: a refusal, or undefined if the change is allowed. */
export type Judgement = readonly (SessionRefusal | undefined)[]

type Answer = ReturnType<Gate['refusal']>

/** Calls the policy for each change. Returns synchronously if the policy does. */
export function judge(
  gate: Gate,
  { id }: DocumentKey,
  { submission, changes }: { readonly submission: Submission; readonly changes: readonly Uint8Array[] },
  previewOf?: (change: Uint8Array) => Preview,
): Judgement | Promise<Judgement> {
  if (gate.isOpen) return []
  const { principal } = submission
  const type = submission.type as DocumentType
  const ask = (bytes: Uint8Array): Answer => {
    const request = changing(principal, id, { type, bytes })
    return request && gate.refusal(request, previewOf?.(bytes))
  }
  const answers: Answer[] = []
  for (const [i, bytes] of changes.entries()) {
    const answer = ask(bytes)
    answers.push(answer)
    if (answer instanceof Promise) return judgeRest(answers, changes.slice(i + 1), ask)
  }
  return answers as Judgement
}

async function judgeRest(
  begun: readonly Answer[],
  rest: readonly Uint8Array[],
  ask: (bytes: Uint8Array) => Answer,
): Promise<Judgement> {
  return [...(await Promise.all(begun)), ...(await askAll(rest, ask))]
}
