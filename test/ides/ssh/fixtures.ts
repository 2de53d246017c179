import childProcess from 'node:child_process'
import { EventEmitter } from 'node:events'
import fs from 'node:fs'
import { Agent, type Server } from 'node:http'
import os from 'node:os'
import { join } from 'node:path'
import { duplexPair, PassThrough } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Test } from 'tap'
import { WebSocket } from 'ws'
import { privateKeyOf, publicKeyOf } from '../../../src/ides/ssh/keys.ts'
import { replaceBuiltin } from '../../fixtures/replace-builtin.ts'

export const SEED = Buffer.alloc(32, 1)
export const HOST_KEY = publicKeyOf(privateKeyOf(SEED))
export const PRIVATE_KEY = privateKeyOf(Buffer.alloc(32, 2))
export const CLIENT_KEY = publicKeyOf(PRIVATE_KEY)

/** A stand-in for one end of a WebSocket, whose messages travel only when the test says so. */
export class Socket extends EventEmitter {
  readonly sent: (Buffer | string)[] = []
  closedWith: number | undefined
  isPaused = true

  /** The pieces of the stream among the sent messages. */
  get pieces(): readonly string[] {
    return this.sent.filter((each) => Buffer.isBuffer(each)).map(String)
  }
  send(message: Buffer | string): void {
    this.sent.push(message)
  }
  receive(message: Buffer | string | undefined): void {
    if (message !== undefined) this.emit('message', Buffer.from(message), Buffer.isBuffer(message))
  }
  resume(): void {
    this.isPaused = false
  }
  close(code = 1006): void {
    if (this.closedWith === undefined) queueMicrotask(() => this.emit('close', code))
    this.closedWith ??= code
  }
  terminate(): void {
    this.close()
  }
}

/** Returns a temporary folder that lasts as long as the test. */
export function temporaryFolder(t: Test): string {
  const folder = fs.mkdtempSync(join(os.tmpdir(), 'atelier-ssh-'))
  t.teardown(() => fs.rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** Returns an agent that reaches a server in memory. Its data has arrived as soon as `FakeTimers.pass` returns. */
export function agentOf(server: Server): Agent {
  const createConnection = () => {
    const [near, far] = duplexPair()
    near.on('close', () => far.destroy())
    far.on('close', () => near.destroy())
    const destroySoon = () => far.end()
    server.emit('connection', Object.assign(far, { destroySoon }))
    return near
  }
  return Object.assign(new Agent(), { createConnection })
}

/** Imitates a machine with an sshd, whose processes only have their pipes. Tests may change the result. */
export function machineWithSshd(t: Test) {
  const machine = {
    shell: '/bin/sh',
    files: ['/opt/bin/sshd', '/bin/sh'],
    environment: { PATH: '/opt/bin' },
    started: [] as (EventEmitter & Record<'stdin' | 'stdout' | 'stderr', PassThrough>)[],
  }
  const spawn = () => {
    const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()]
    const sshd = Object.assign(new EventEmitter(), { stdin, stdout, stderr })
    machine.started.push(sshd)
    return sshd
  }
  replaceBuiltin(t, childProcess, { spawn })
  replaceBuiltin(t, fs, { existsSync: (file: string) => machine.files.includes(file) })
  replaceBuiltin(t, os, { userInfo: () => ({ username: 'ada', shell: machine.shell }) })
  return machine
}

/** A WebSocket to a front, as a node passes it on. It answers each heartbeat. */
export class Client {
  readonly socket: WebSocket
  readonly pieces: string[] = []
  readonly controls: object[] = []
  hostKey: unknown
  /** The response of a front that has refused the WebSocket. */
  refusal: { status: unknown; type: unknown; code: string; message: string } | undefined
  closedWith: number | undefined

  constructor(server: Server, query: Record<string, string>, { forwards = true } = {}) {
    const headers = {
      'x-atelier-ssh-seed': SEED.toString('hex'),
      'x-atelier-ssh-forwarding': forwards ? 'yes' : 'no',
    }
    const url = `ws://localhost/.atelier/ssh?${new URLSearchParams(query).toString()}`
    this.socket = new WebSocket(url, { agent: agentOf(server), headers })
      .on('error', () => {})
      .on('upgrade', (response) => (this.hostKey = response.headers['ssh-host-key']))
      .on('open', () => this.socket.send('{"received":0}'))
      .on('close', (code) => (this.closedWith = code))
      .on('message', (data: Buffer, isBinary) => {
        if (isBinary) return void this.pieces.push(String(data))
        this.controls.push(JSON.parse(String(data)) as object)
        this.socket.send('{}')
      })
      .on('unexpected-response', (_request, response) => {
        const { statusCode: status, headers } = response
        text(response).then((body) => {
          const { error } = JSON.parse(body) as { error: { code: string; message: string } }
          this.refusal = { status, type: headers['content-type'], ...error }
        })
      })
  }

  get isOpen(): boolean {
    return this.socket.readyState === WebSocket.OPEN
  }
}
