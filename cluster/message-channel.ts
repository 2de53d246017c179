import { type DatagramCounts, noDatagrams, type Rejection } from './membership.ts'
import { encodeUpdate, type Message, parseDatagram, type Update } from './messages.ts'
import { DatagramSeal } from './sealed-datagram.ts'
import type { Clock } from './timing.ts'
import type { Transport } from './transport.ts'

/** Above the maximum number of addresses in any cluster. */
const MAX_ADDRESSES = 2000

/** Receives the messages of a channel. */
interface MessageReceiver {
  /** Returns why a message must be rejected; undefined if it is accepted. */
  rejection(message: Message): Rejection | undefined
  /** Processes the messages of one datagram, at least one. */
  receive(messages: readonly Message[], from: string): void
  /** Reports a transport error that the channel can handle. */
  problem(error: Error): void
}

/**
 * Transfers messages between members: sealed, validated and counted. Invalid input never causes an
 * exception.
 */
export class MessageChannel {
  readonly #transport: Transport
  readonly #seal: DatagramSeal
  readonly #clock: Clock
  readonly #counts = noDatagrams()
  readonly #sending = new Set<Promise<void>>()
  /** When the last valid datagram arrived from each address, by the monotonic clock. */
  readonly #receivedAt = new Map<string, number>()
  #open = false

  constructor({
    transport,
    keys,
    label,
    clock,
  }: {
    transport: Transport
    keys: readonly Uint8Array[]
    label: string
    clock: Clock
  }) {
    this.#transport = transport
    this.#seal = new DatagramSeal({ keys, label, clock })
    this.#clock = clock
  }

  /** Resolves with the bound address; rejects with a BindError. */
  async open(receiver: MessageReceiver): Promise<string> {
    const address = await this.#transport.bind(
      (datagram, from) => this.#receive(datagram, from, receiver),
      (error) => receiver.problem(error),
    )
    this.#open = true
    return address
  }

  /** Sends a datagram of messages, or counts it as unsent. */
  send(payload: Uint8Array, to: string): void {
    if (!this.#open) return
    const datagram = this.#seal.seal(payload)
    const sent = this.#transport
      .send(datagram, to)
      .then(
        () => {
          this.#counts.sent += 1
          this.#counts.sentBytes += datagram.length
        },
        () => {
          this.#counts.unsent += 1
        },
      )
      .finally(() => this.#sending.delete(sent))
    this.#sending.add(sent)
  }

  /** Seals an update that travels over TCP. */
  sealUpdate(update: Update): Uint8Array {
    return this.#seal.seal(encodeUpdate(update))
  }

  /** Opens the result of `sealUpdate`; undefined if it is invalid. The counts and `heardAgo` describe only UDP. */
  openUpdate(sealed: Uint8Array): Update | undefined {
    const opened = this.#seal.open(sealed)
    if ('rejected' in opened) return undefined
    const [message] = parseDatagram(opened.payload, this.#clock.wall()).messages
    return message?.type === 'update' ? message.data : undefined
  }

  /** Stops sending and receiving, and closes the transport after pending datagrams were sent. */
  async close(): Promise<void> {
    if (!this.#open) return
    this.#open = false
    await Promise.all(this.#sending)
    await this.#transport.close()
  }

  /** Returns how many ms ago a valid datagram last arrived from an address; undefined if never. */
  heardAgo(address: string): number | undefined {
    const at = this.#receivedAt.get(address)
    return at === undefined ? undefined : this.#clock.monotonic() - at
  }

  /** Returns a snapshot of the counts. */
  counts(): DatagramCounts {
    return structuredClone(this.#counts)
  }

  #receive(datagram: Uint8Array, from: string, receiver: MessageReceiver): void {
    if (!this.#open) return
    this.#counts.received += 1
    this.#counts.receivedBytes += datagram.length
    const opened = this.#seal.open(datagram)
    if ('rejected' in opened) {
      this.#counts.rejected[opened.rejected] += 1
      return
    }
    if (this.#receivedAt.size >= MAX_ADDRESSES) this.#receivedAt.clear()
    this.#receivedAt.set(from, this.#clock.monotonic())
    const { messages, malformed } = parseDatagram(opened.payload, this.#clock.wall())
    this.#counts.rejected.malformed += malformed
    const accepted = messages.filter((message) => {
      const rejection = receiver.rejection(message)
      if (rejection) this.#counts.rejected[rejection] += 1
      return !rejection
    })
    if (accepted.length > 0) receiver.receive(accepted, from)
  }
}
