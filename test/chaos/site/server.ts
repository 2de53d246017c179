import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { execa } from 'execa'
import { stringify } from 'smol-toml'
import { type HeldSocket, inheriting } from '../../fixtures/network/held-socket.ts'
import { commandOn, type TestHost } from '../../fixtures/network/network.ts'
import type { Recorder } from '../history.ts'
import { type Process, processesIn, signal } from './processes.ts'
import { Service, type Unit } from './service.ts'

const DISK_SIZE = '128m'

/** A version of Atelier: its main file, and the configuration that all servers share. */
export interface Version {
  readonly program: string
  readonly settings: Readonly<Record<string, object>>
}

interface ServerDeps {
  readonly name: string
  readonly host: TestHost
  readonly socket: HeldSocket
  /** The data directory. The configuration and the clock are files beside it. */
  readonly directory: string
  readonly recorder: Recorder
}

/** A server with a node and a Launcher. It has its own network, disk and clock. */
export class Server {
  readonly name: string
  readonly host: TestHost
  readonly directory: string
  /** Each server has its own marker of mounted homes, so that one server can lose it. */
  readonly homeMarker: string
  /** The address at which the node answers, as `host:port`. */
  readonly place: string
  readonly node: Service
  readonly launcher: Service
  readonly #port: number
  #program = ''

  constructor({ name, host, socket, directory, recorder }: ServerDeps) {
    this.name = name
    this.host = host
    this.directory = directory
    this.homeMarker = `${directory}.homes`
    this.#port = socket.port
    this.place = `${host.address}:${socket.port}`
    this.node = new Service(name, () => this.#unit('node', socket), recorder)
    this.launcher = new Service(`${name}-launcher`, () => this.#unit('launcher'), recorder)
  }

  /** Mounts the disk, and starts this version. */
  async boot(version: Version): Promise<void> {
    mkdirSync(this.directory)
    await execa('mount', [
      '-t',
      'tmpfs',
      '-o',
      `size=${DISK_SIZE},mode=755`,
      'disk',
      this.directory,
    ])
    this.setClock(0)
    writeFileSync(this.homeMarker, '')
    this.#install(version)
    this.launcher.start()
    this.node.start()
  }

  /** Restarts first the Launcher and then the node with another version, as the package does. */
  async upgrade(version: Version): Promise<void> {
    this.#install(version)
    for (const service of [this.launcher, this.node]) {
      await service.end('SIGTERM')
      service.start()
    }
  }

  /** Changes the configuration, and lets the node reload it. */
  reload(version: Version): void {
    this.#install(version)
    if (this.node.hasServed) signal([this.node.pid], 'SIGHUP')
  }

  /** Runs a command of Atelier as root. Throws if it fails. */
  async command(...words: readonly string[]): Promise<void> {
    const program = [
      process.execPath,
      this.#program,
      ...words,
      '--config',
      `${this.directory}.toml`,
    ]
    await execa('env', commandOn(this.host, program), {
      env: { PATH: process.env['PATH'] ?? '' },
      extendEnv: false,
    })
  }

  /** Returns true if the node has completed its start and the Launcher accepts connections. */
  async isUp(): Promise<boolean> {
    if (!this.node.hasServed) return false
    return new Promise((resolve) => {
      const socket = connect(join(this.directory, 'launcher/launcher.sock'))
      socket.on('error', () => resolve(false))
      socket.on('connect', () => resolve(socket.destroy().destroyed))
    })
  }

  /** Returns all processes of the server, including its sessions and jobs. */
  processes(): readonly Process[] {
    return processesIn(this.host.namespace)
  }

  plugins(): readonly number[] {
    return this.processes()
      .filter(({ command }) => command[2] === 'plugin')
      .map(({ pid }) => pid)
  }

  /** Puts the clock of node, Launcher and plugin ahead. They notice that within a second. */
  setClock(seconds: number): void {
    const file = `${this.directory}.clock`
    writeFileSync(`${file}.new`, `${seconds < 0 ? '' : '+'}${seconds}\n`)
    renameSync(`${file}.new`, file)
  }

  #install({ program, settings }: Version): void {
    this.#program = program
    const { address: host } = this.host
    const own = {
      server: { host, port: this.#port },
      data: { directory: this.directory },
      node: { name: this.name },
      gossip: { host },
      launcher: { ...settings['launcher'], home_marker: this.homeMarker },
    }
    writeFileSync(`${this.directory}.toml`, stringify({ ...settings, ...own }))
  }

  #unit(name: 'node' | 'launcher', socket?: HeldSocket): Unit {
    const clock = [
      `LD_PRELOAD=${libfaketime()}`,
      `FAKETIME_TIMESTAMP_FILE=${this.directory}.clock`,
      'FAKETIME_CACHE_DURATION=1',
      // A wrong time of day does not change timers.
      'FAKETIME_DONT_FAKE_MONOTONIC=1',
      'FAKETIME_FORCE_MONOTONIC_FIX=0',
      'NO_FAKE_STAT=1',
    ]
    const program = [process.execPath, this.#program, name, '--config', `${this.directory}.toml`]
    const own = ['env', ...clock, ...program]
    const { command, environment } = socket ? inheriting(own) : { command: own, environment: {} }
    return {
      command: commandOn(this.host, command),
      environment,
      ...(socket && { socket: socket.fd }),
    }
  }
}

function libfaketime(): string {
  const found = readdirSync('/usr/lib')
    .map((folder) => join('/usr/lib', folder, 'faketime/libfaketimeMT.so.1'))
    .find((file) => existsSync(file))
  if (found === undefined) throw new Error('libfaketime is missing: apt-get install faketime')
  return found
}
