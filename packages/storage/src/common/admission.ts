/**
 * Checks a write before it is queued. Each function returns an estimate of the memory that the write holds, counting
 * one byte per character.
 */
import type { Commit, Receipt, StoredDocument } from '@joinery/sync'
import { checkCommitArguments, checkReceiptArguments } from './arguments.ts'
import { checkStoredDocument, documentBytes } from './stored-document.ts'

export function admitCommit(commit: Commit): number {
  checkCommitArguments(commit)
  const { entries, attributes = '', receipt } = commit
  let bytes = attributes.length + (receipt?.answer.length ?? 0)
  for (const entry of entries) bytes += entry.change.byteLength + entry.attributes.length
  return bytes
}

export function admitDocument(document: StoredDocument): number {
  checkStoredDocument(document)
  return documentBytes(document)
}

export function admitReceipts(receipts: readonly Receipt[]): number {
  receipts.forEach(checkReceiptArguments)
  return receipts.reduce((sum, { answer }) => sum + answer.length, 0)
}

export const admitValue = (name: string, value: string | undefined): number => name.length + (value?.length ?? 0)
