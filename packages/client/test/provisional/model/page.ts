/** A page with both sources of provisional changes. It records what it is told about its edits. */
import { defineSchema, list, lww, pnCounter, struct, text } from '@joinery/core'
import { receiveEarly } from '../../../src/early.ts'
import type { Client, DocOf } from '../../../src/index.ts'
import { connectPages } from '../../../src/webrtc.ts'
import type { FakeNetwork } from '../../webrtc/fake-rtc.ts'
import type { Line } from './server.ts'
import { finish } from './time.ts'

/** The server refuses `banned` always, and `gated` at times. `count` is the number of edits of `items`. */
export const schema = defineSchema({
  body: text(),
  items: list<string>(),
  count: pnCounter(),
  cards: list(struct({ name: lww<string>(), notes: text() })),
  banned: text(),
  gated: text(),
})
export type Root = DocOf<typeof schema>['root']

/** Each edit writes one character that no other edit uses. */
export interface Edit {
  readonly mark: string
  readonly device: Device
  isAcknowledged?: true
}

export const markOf = (index: number): string => String.fromCharCode(0x4e00 + index)
export const marksIn = (value: unknown): string[] => JSON.stringify(value).match(/[\u4e00-\u9fff]/g) ?? []

export interface Device {
  readonly name: string
  readonly line: Line
  /** The marks that have been in `doc.refused`. */
  readonly refused: Set<string>
  skewMs: number
  hasLeft?: true
  connect(): Client
}

export class Page {
  client!: Client
  doc!: DocOf<typeof schema>
  readonly device: Device
  readonly #network: FakeNetwork
  readonly #errors: unknown[]

  constructor(device: Device, network: FakeNetwork, errors: unknown[]) {
    this.device = device
    this.#network = network
    this.#errors = errors
  }

  async open(): Promise<void> {
    const { RTCPeerConnection } = this.#network
    this.client = this.device.connect()
    connectPages(this.client, { RTCPeerConnection, limits: { retryMsMin: 50, retryMsMax: 200 } })
    receiveEarly(this.client, { waitMsMax: 400 })
    this.doc = this.client.open('doc', schema)
    this.doc.onStatus(() => this.noteRefused())
    await finish(this.doc.ready)
  }

  noteRefused(): void {
    if (this.doc.status.refused === 0) return
    // An edit that was pending during a catch-up by snapshot has no patches.
    const changes = this.doc.refused.export().edits.map(({ change }) => Buffer.from(change, 'base64').toString())
    for (const mark of marksIn(changes)) this.device.refused.add(mark)
  }

  edit(mark: string, mutate: (root: Root) => void): Edit {
    const edit: Edit = { mark, device: this.device }
    this.doc.change(mutate)
    void this.observe(
      this.doc.saved().then(() => {
        edit.isAcknowledged = true
      }),
    )
    return edit
  }

  async discard(which?: string): Promise<void> {
    this.noteRefused()
    await finish(this.observe(this.doc.refused.discard(which)))
  }

  /** Records a rejection that the faults do not explain. */
  observe(promise: Promise<void>): Promise<void> {
    return promise.catch((error: { code?: string }) => {
      if (error.code !== 'CLIENT_REFUSED' && error.code !== 'CLIENT_CLOSED') this.#errors.push(error)
    })
  }

  close(): Promise<void> {
    return finish(this.client.close())
  }
}
