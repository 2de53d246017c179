import { closeSync, constants, fstatSync, openSync, writeSync } from 'node:fs'
import { devNull } from 'node:os'
import { isatty } from 'node:tty'
import { tryOr } from '../../../system/fallbacks.ts'

const STDERR = 2
const [SSH_MSG_DISCONNECT, SERVICE_NOT_AVAILABLE] = [1, 7]

export class Messages {
  /** True if standard error is the null device, as ssh arranges with ControlPersist. The terminal then takes its place. */
  readonly isDiscarded = fstatSync(STDERR).isCharacterDevice() && !isatty(STDERR)
  #fd = this.isDiscarded ? openTerminal() : STDERR

  readonly print = (line: string): void => {
    try {
      // The terminal may be in raw mode, which needs the carriage return.
      if (this.#fd !== undefined) writeSync(this.#fd, `${messageOf(line)}\r\n`)
    } catch {
      // The connection outlives the reader of its messages.
    }
  }

  /** Like `print`, but never writes into a file or pipe, which has the data of a command. */
  readonly warn = (line: string): void => {
    if (this.#fd !== undefined && isatty(this.#fd)) this.print(line)
  }

  /** Releases the output, because a caller that reads it would wait for an ssh in the background. */
  close(): void {
    if (this.#fd === undefined) return
    closeSync(this.#fd)
    // Otherwise the next socket would become standard error.
    openSync(devNull, 'w')
    this.#fd = undefined
  }
}

/** Returns what an SSH server sends to refuse a new connection (RFC 4253, 6 and 11.1). ssh shows the reason as its own error. */
export function refusal(reason: string): Buffer {
  const text = Buffer.from(messageOf(reason))
  const unpadded = 18 + text.length
  const padding = 16 - (unpadded % 8)
  const packet = Buffer.alloc(unpadded + padding)
  packet.writeUInt32BE(packet.length - 4)
  packet.set([padding, SSH_MSG_DISCONNECT], 4)
  packet.writeUInt32BE(SERVICE_NOT_AVAILABLE, 6)
  text.copy(packet, packet.writeUInt32BE(text.length, 10))
  return Buffer.concat([Buffer.from('SSH-2.0-Atelier\r\n'), packet])
}

function messageOf(line: string): string {
  return `atelier: ${line.replaceAll(/\p{Cc}+/gu, ' ')}`
}

function openTerminal(): number | undefined {
  return tryOr(() => openSync('/dev/tty', constants.O_WRONLY), undefined)
}
