import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { errorMessage } from '../errors.ts'
import { formatCommand } from './describe-plan.ts'
import { NODE_ACCOUNT } from './paths.ts'
import type { PlannedStep } from './plan.ts'
import { hash, type SetupRecord } from './record.ts'
import type { Server } from './server.ts'
import type { RunAction, WriteAction } from './step.ts'
import { replaceFile } from '../system/files/replace-file.ts'

const MODES = { all: 0o644, node: 0o640, root: 0o600 } as const
const LOCK_WAIT_MS = 600_000
const LOCK_RETRY_MS = 5000

export interface CarryOutDeps {
  readonly server: Pick<Server, 'group'>
  readonly recordFile: string
  /** The environment of all commands. Their output goes to the terminal. */
  readonly environment: NodeJS.ProcessEnv
  readonly print: (line: string) => void
  /** Throws to end the run before a step. */
  readonly beforeStep?: (name: string) => Promise<void>
}

/** A step that has failed. The message names the command or file, and the cause. */
export class StepFailure extends Error {
  override readonly name = 'StepFailure'
  readonly step: PlannedStep

  constructor(step: PlannedStep, cause: unknown) {
    super(errorMessage(cause), { cause })
    this.step = step
  }
}

/** Runs the steps. The record has each intention before the change, so that a killed run can continue. */
export async function carryOut(
  steps: readonly PlannedStep[],
  start: SetupRecord,
  deps: CarryOutDeps,
): Promise<void> {
  const record = structuredClone(start)
  const save = () =>
    putFile(deps.recordFile, `${JSON.stringify(record, undefined, 2)}\n`, { mode: MODES.root })
  for (const { name, inputs } of steps) {
    const earlier = record.steps[name]
    const isBegun = earlier?.inputs === inputs && earlier.isBegun
    record.steps[name] = { inputs, isBegun, isDone: false }
  }
  const shown = steps.filter(({ actions }) => actions.length > 0)
  for (const step of steps) {
    const { name, title, inputs, actions } = step
    await deps.beforeStep?.(name)
    record.steps[name] = { inputs, isBegun: true, isDone: false }
    if (actions.length > 0) {
      await save()
      deps.print(`\n[${shown.indexOf(step) + 1}/${shown.length}] ${title}`)
    }
    try {
      for (const action of actions) {
        if (action.kind === 'run') await runCommand(action, deps)
        else {
          const content = await produce(action, deps)
          const hashes = record.files[action.path] ?? []
          record.files[action.path] = action.isEdited ? hashes : [...hashes, hash(content)]
          await save()
          await writeContent(action, content, deps)
        }
      }
    } catch (error) {
      throw new StepFailure(step, error)
    }
    record.steps[name] = { inputs, isBegun: true, isDone: true }
    Object.assign(record, step.notes)
    await save()
  }
}

/** Runs a command, and throws an Error that names it if it fails. */
export async function runCommand(action: RunAction, deps: CarryOutDeps): Promise<void> {
  const { command, input = '', mayFail, isQuiet, undo, advice, waitsFor } = action
  const [program = '', ...args] = command
  deps.print(`$ ${formatCommand(command)}`)
  const attempt = () =>
    execa(program, args, {
      ...commandOptions(deps),
      input,
      stdout: isQuiet ? 'ignore' : 'inherit',
      stderr: waitsFor === undefined ? 'inherit' : ['inherit', 'pipe'],
    })
  const deadline = performance.now() + LOCK_WAIT_MS
  let ended = await attempt()
  while (ended.failed && waitsFor && String(ended.stderr).includes(waitsFor)) {
    if (performance.now() > deadline) break
    deps.print(`Another program holds ${waitsFor}. Setup waits for it.`)
    await delay(LOCK_RETRY_MS)
    ended = await attempt()
  }
  const { failed, exitCode, signal } = ended
  if (!failed || mayFail) return
  if (undo !== undefined) await runCommand({ kind: 'run', command: undo, mayFail: true }, deps)
  const ending = exitCode === undefined ? (signal ?? 'not found') : `exit code ${exitCode}`
  throw new Error(`${formatCommand(command)} has failed (${ending}).${advice ? ` ${advice}` : ''}`)
}

function commandOptions({ environment }: CarryOutDeps) {
  return { env: environment, extendEnv: false, cwd: '/', stderr: 'inherit', reject: false } as const
}

async function produce({ content }: WriteAction, deps: CarryOutDeps): Promise<string | Buffer> {
  if (typeof content === 'function') return content()
  if (typeof content === 'string' || Buffer.isBuffer(content)) return content
  const [program = '', ...args] = content.outputOf
  deps.print(`$ ${formatCommand(content.outputOf)}`)
  const { failed, stdout } = await execa(program, args, {
    ...commandOptions(deps),
    stdin: 'ignore',
    stripFinalNewline: false,
  })
  if (failed) throw new Error(`${formatCommand(content.outputOf)} has failed.`)
  return stdout
}

async function writeContent(
  { path, readers }: WriteAction,
  content: string | Buffer,
  { server, print }: CarryOutDeps,
): Promise<void> {
  const gid = readers === 'node' ? server.group(NODE_ACCOUNT)?.gid : undefined
  await putFile(path, content, { mode: MODES[readers], gid })
  print(`Wrote ${path}`)
}

/** The file appears whole, and only with its final permissions. */
async function putFile(
  path: string,
  content: string | Buffer,
  { mode, gid }: { readonly mode: number; readonly gid?: number | undefined },
): Promise<void> {
  await mkdir(dirname(path), { recursive: true })
  replaceFile(path, content, { mode, owner: { uid: -1, gid: gid ?? -1 }, flush: true })
}
