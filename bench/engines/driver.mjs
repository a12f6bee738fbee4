/**
 * Drives one case: a process per engine, which lives through all rounds as an application does that opens one document
 * after the other; in every round each process does one iteration, in turn, so that what disturbs the machine disturbs
 * them all.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { canDo } from './cases/index.mjs'
import { PeerProcess } from './process.mjs'

const START_MS_MAX = 20_000
/** How long an iteration may take in cases that do not say so themselves. */
const ITERATION_MS_MAX = 10_000
/**
 * A full run and a quick one: rounds, after how long an engine begins no further one, and how long other work may take.
 */
const FULL = { rounds: 5, budgetMs: 8000, metrics: 2, otherMsMax: 20_000 }
const QUICK = { rounds: 3, budgetMs: 6000, metrics: 1, otherMsMax: 8000 }

/** What is known of one peer in one case: figures by metric, one per round, and what went wrong. */
class Run {
  peer
  figures = new Map()
  failures = new Map()
  spentMs = 0
  artifact
  process

  constructor(peer) {
    this.peer = peer
  }

  note(figures) {
    for (const [metric, value] of Object.entries(figures)) {
      if (!this.figures.has(metric)) this.figures.set(metric, [])
      this.figures.get(metric).push(value)
    }
  }

  /**
   * What no figure is known of failed for this reason: first what was being measured, then what could not be reached.
   */
  fail(metrics, cause) {
    const reason = withoutPaths(cause)
    const missing = metrics.filter((metric) => !this.figures.has(metric) && !this.failures.has(metric))
    for (const [i, metric] of missing.entries()) this.failures.set(metric, i === 0 ? reason : `not reached: ${reason}`)
  }
}

/** Results are kept: they say nothing of where they were made. */
const withoutPaths = (text) => text.replace(/(file:\/\/)?(\/[^\s/:]+)+\//g, '')

async function begin(run, found, { otherMsMax }) {
  run.process = new PeerProcess(run.peer.name, found.name)
  const began = (await run.process.ask(undefined, START_MS_MAX)).failed
  const failed = began ?? (await run.process.ask({ do: 'prepare' }, otherMsMax)).failed
  if (failed !== undefined) end(run, found.order, failed)
}

function end(run, metrics, reason) {
  run.fail(metrics, reason)
  run.process.kill()
  run.process = undefined
}

/** One iteration. What an engine could do before it failed is told. */
async function play(run, found) {
  const from = performance.now()
  const answer = await run.process.ask({ do: 'round' }, found.limitMs)
  run.spentMs += performance.now() - from
  run.note(answer.figures)
  run.artifact ??= answer.artifact
  if (answer.failed !== undefined) end(run, found.order, answer.failed)
}

async function playRounds(runs, found, { rounds, budgetMs }) {
  for (let round = 0; round < rounds; round += 1) {
    for (const run of runs) if (run.process !== undefined && run.spentMs < budgetMs) await play(run, found)
  }
  for (const run of runs) run.process?.kill()
}

/** One memory figure, in a fresh process. Answers what went wrong, if anything did. */
async function weighOnce(run, found, { metric, artifact, otherMsMax }) {
  const process = new PeerProcess(run.peer.name, found.name)
  const began = (await process.ask(undefined, START_MS_MAX)).failed
  const answer =
    began === undefined ? await process.ask({ do: 'memory', metric, artifact }, otherMsMax) : { figures: {} }
  process.kill()
  run.note(answer.figures)
  return began ?? answer.failed
}

/** Memory is measured in fresh processes, one after the other; in a quick run only the last such metric of a case. */
async function weigh(runs, found, { metrics, otherMsMax }) {
  const folder = mkdtempSync(join(tmpdir(), 'bench-'))
  for (const run of runs) {
    const artifact = join(folder, run.peer.name)
    if (run.artifact !== undefined) writeFileSync(artifact, run.artifact)
    for (const metric of Object.keys(found.memory).slice(-metrics)) {
      const failed =
        run.failures.size > 0 ? 'not reached' : await weighOnce(run, found, { metric, artifact, otherMsMax })
      if (failed !== undefined) run.failures.set(metric, withoutPaths(failed))
    }
  }
  rmSync(folder, { recursive: true })
}

/** Runs a case with those of the peers that can do it. @returns {Promise<Run[]>} */
export async function drive(found, peers, { quick, memory }) {
  const effort = quick ? QUICK : FULL
  const timed = Object.keys(found.metrics).filter((metric) => found.memory?.[metric] === undefined)
  const plan = { limitMs: ITERATION_MS_MAX, ...found, order: found.sequence ?? timed }
  const runs = peers.filter((peer) => canDo(peer, found)).map((peer) => new Run(peer))
  for (const run of runs) await begin(run, plan, effort)
  await playRounds(runs, plan, effort)
  if (memory && found.memory !== undefined) await weigh(runs, plan, effort)
  return runs
}
