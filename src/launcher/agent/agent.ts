import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:os'
import { basename, join } from 'node:path'
import { systemCode } from '../../errors.ts'
import { JOB_ID_VARIABLE, signalAll, sweep } from '../plugins/kit/processes.ts'
import { AGENT_PORTS, agentPorts, isPortRange } from './agent-protocol.ts'
import { createPrivateFolder, Guard } from './private-folder.ts'
import { SessionProcesses } from './session-processes.ts'

const KEY_VARIABLE = 'ATELIER_AGENT_KEY'
const PORT_VARIABLE = 'ATELIER_AGENT_PORT'
const RANGE_VARIABLE = 'ATELIER_AGENT_PORTS'
/** A SIGTERM within this time after the first is a copy of it, in ms. Apptainer forwards what Slurm also sends directly. */
const COPY_MS = 2000

/** The signals that the agent passes on to its session. */
export const SIGNALS = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2'] as const

interface AgentContext {
  /** The arguments: `--`, then the command of the session. */
  readonly args: readonly string[]
  readonly environment: NodeJS.ProcessEnv
  readonly uid: number
  onSignal(listener: (name: NodeJS.Signals) => void): void
}

/**
 * The agent cannot run the session; the message says why. The exit codes are those of env(1): 125 for the agent itself, 126
 * and 127 for a command that cannot be run or found.
 */
export class AgentFailure extends Error {
  override readonly name = 'AgentFailure'
  readonly exitCode: number

  constructor(message: string, exitCode = 125) {
    super(message)
    this.exitCode = exitCode
  }
}

/**
 * Runs the command of a session, and connects nodes to it, until the command ends. Returns the command's exit code, or
 * 128 plus the number of the signal that ended it. Throws an AgentFailure if it cannot start.
 */
export async function runAgent(context: AgentContext): Promise<number> {
  const { key, ports, command, environment } = readSettings(context)
  const { TMPDIR: chosen = '/tmp' } = environment
  const folder = createPrivateFolder([chosen, '/tmp', '/var/tmp', '/dev/shm'])
  const id = basename(folder)
  const socket = join(folder, 'ide.sock')
  const guard = new Guard({ folder, id })
  const processes = new SessionProcesses({ id, uid: context.uid })
  // A signal may arrive before the command runs, and the command then gets it as soon as it does.
  const early: NodeJS.Signals[] = []
  let receive = (name: NodeJS.Signals): void => void early.push(name)
  context.onSignal((name) => receive(name))
  try {
    const ours = { [JOB_ID_VARIABLE]: id, ATELIER_DIRECTORY: folder, ATELIER_SOCKET: socket }
    const child = await start(command, { ...environment, ...ours })
    const exit = once(child, 'exit')
    processes.startedBy(child.pid)
    receive = forward(child, processes)
    early.forEach(receive)
    // The command already runs while the agent loads TLS. If no port is free, the guard ends the command.
    const serving = import('./agent-server.ts').then(({ startServer }) =>
      startServer({ key, socket, processes }, ports),
    )
    try {
      const [[code, signal]] = await Promise.all([exit, serving])
      await sweep(processes.list, 'SIGTERM')
      return code ?? 128 + constants.signals[signal as NodeJS.Signals]
    } finally {
      const server = await serving.catch(() => undefined)
      await server?.close()
    }
  } finally {
    await guard.finish()
  }
}

interface Settings {
  readonly key: Buffer
  /** The ports on which the agent may listen, in order of preference. */
  readonly ports: readonly number[]
  readonly command: readonly string[]
  /** The environment without the agent's own variables. */
  readonly environment: NodeJS.ProcessEnv
}

function readSettings({ args, environment }: AgentContext): Settings {
  const {
    [KEY_VARIABLE]: key = '',
    [PORT_VARIABLE]: port = '',
    [RANGE_VARIABLE]: range = AGENT_PORTS,
    ...others
  } = environment
  const [dashes, ...command] = args
  if (dashes !== '--' || command.length === 0) {
    throw new AgentFailure('Use: node agent.js -- COMMAND [ARGUMENT …]')
  }
  if (!/^[0-9a-f]{64}$/i.test(key)) {
    throw new AgentFailure(`${KEY_VARIABLE} must have 64 hexadecimal digits.`)
  }
  if (port !== '' && !(/^\d{1,5}$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535)) {
    throw new AgentFailure(`${PORT_VARIABLE} must be a port from 1 to 65535, not ${port}.`)
  }
  if (!isPortRange(range)) {
    throw new AgentFailure(
      `${RANGE_VARIABLE} must be a range such as ${AGENT_PORTS}, not ${range}.`,
    )
  }
  const bytes = Buffer.from(key, 'hex')
  return {
    key: bytes,
    ports: port === '' ? agentPorts(bytes, range) : [Number(port)],
    command,
    environment: others,
  }
}

async function start(
  [file = '', ...args]: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<ChildProcess> {
  // Its own process group, because the agent decides which signals reach it.
  const child = spawn(file, args, { detached: true, stdio: 'inherit', env: environment })
  try {
    await once(child, 'spawn')
    return child
  } catch (error) {
    const exitCode = systemCode(error) === 'ENOENT' ? 127 : 126
    throw new AgentFailure(`Cannot run ${file}: ${systemCode(error)}`, exitCode)
  }
}

/**
 * Returns the listener for signals. The first SIGTERM goes to all processes, as when the local plugin stops a job. A later
 * one kills them. Other signals only go to the command.
 */
function forward(
  child: ChildProcess,
  { list }: Pick<SessionProcesses, 'list'>,
): (name: NodeJS.Signals) => void {
  let terminations = 0
  let firstAt: number | undefined
  return (name) => {
    if (name !== 'SIGTERM') {
      child.kill(name)
      return
    }
    if (firstAt !== undefined && performance.now() - firstAt < COPY_MS) return
    firstAt ??= performance.now()
    terminations += 1
    // Each search for processes reads all of /proc, so more signals must not start more of them.
    if (terminations > 2) return
    const isFirst = terminations === 1
    const sent = isFirst ? signalAll(list, ['SIGTERM', 'SIGCONT']) : sweep(list, 'SIGKILL')
    // Without a list of processes, at least the command gets the signal.
    sent.catch(() => child.kill(isFirst ? 'SIGTERM' : 'SIGKILL'))
  }
}
