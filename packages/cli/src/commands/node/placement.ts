/** `joinery node place|owners|ls`: requests that concern the whole cluster. */
import { type PlacementControlClient, placementControlClient } from '@joinery/node/control'
import { type PlacementChange, PlacementError } from '@joinery/sync/placement'
import { UsageError } from '../../failures/failure.ts'
import { printPlan, printWarnings, type RuleSettings, settingsOf } from '../../nodes/placement-flags.ts'
import { ruleText, shardsText } from '../../nodes/placement-text.ts'
import type { Environment } from '../../process/environment.ts'
import { type Output, printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'
import { type NodeTarget, nodeAt, type RequestFlags, socketOf } from './ask.ts'

export interface ChangeFlags extends RequestFlags {
  readonly dryRun: boolean
}

export type RuleFlags = ChangeFlags & RuleSettings

function placementAt(target: NodeTarget): PlacementControlClient {
  return placementControlClient(socketOf(target))
}

/** Changes the placement, unless this is a dry run, and prints the plan. */
export async function change(change: PlacementChange, flags: ChangeFlags, environment: Environment): Promise<void> {
  const { dryRun, json } = flags
  const plan = await placementAt(flags)[dryRun ? 'plan' : 'change'](change)
  if (json && !dryRun) printWarnings(plan.warnings, environment)
  else printPlan(plan, json, environment)
}

/** Adds a rule and prints it, or prints all rules if there is no pattern. */
export async function place(pattern: string | undefined, flags: RuleFlags, environment: Environment): Promise<void> {
  const { stdout } = environment
  const settings = settingsOf(flags)
  if (pattern !== undefined) await change({ kind: 'place', rule: { pattern, ...settings } }, flags, environment)
  else if (Object.keys(settings).length > 0) {
    throw new UsageError('a rule requires a pattern', "Specify it in quotes, as in joinery node place 'eu/*'.")
  }
  if (pattern !== undefined && flags.dryRun) return
  const { placement } = await nodeAt(flags).status()
  const rules = (placement?.rules ?? []).filter((rule) => pattern === undefined || rule.pattern === pattern)
  if (flags.json) printLine(stdout, rules)
  else printList(stdout, rules.map(ruleText), false)
}

export async function printOwners(document: string, flags: RequestFlags, { stdout }: Environment): Promise<void> {
  printList(stdout, await placementAt(flags).owners(document), flags.json)
}

/** Prints the documents that could be listed. Fails afterwards if some may be missing, so that scripts notice. */
export async function listDocuments(
  flags: RequestFlags & { readonly local: boolean },
  { stdout }: Environment,
): Promise<void> {
  if (flags.local) return printList(stdout, await nodeAt(flags).documents(), flags.json)
  const { documents, unanswered } = await placementAt(flags).list()
  printList(stdout, documents, flags.json)
  if (unanswered.length === 0) return
  const nodes = (await unreachableNodes(flags)).join(', ') || 'a node'
  const message = `the list may lack documents of ${shardsText(unanswered)}, because ${nodes} did not respond`
  throw new PlacementError('PLACEMENT_NO_OWNER', message)
}

/** A listing dials every running node, so a missing connection reveals a failure before the node counts as down. */
async function unreachableNodes(target: NodeTarget): Promise<string[]> {
  const { node: self, peers, members, placement } = await nodeAt(target).status()
  const connected = new Set(peers.map(({ node }) => node))
  const alive = new Set(members.filter(({ state }) => state === 'alive').map(({ node }) => node))
  const needed = (placement?.nodes ?? []).filter(({ isUp, isRetired }) => isUp || !isRetired).map(({ node }) => node)
  return needed.filter((node) => node !== self && !(connected.has(node) && alive.has(node)))
}

function printList(output: Output, lines: readonly string[], json: boolean): void {
  if (json) printLine(output, lines)
  else for (const line of lines) printLine(output, printable(line))
}
