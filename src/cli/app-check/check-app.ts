import { isFinal, type SessionState } from '../../placement/session-state.ts'
import { connect, loginInUse, namedAtelier } from '../client/connect.ts'
import { type OwnSession, OwnSessions } from '../client/own-sessions.ts'
import type { CliContext } from '../context.ts'
import { EXIT, ExitWith } from '../failure.ts'
import { print } from '../print.ts'
import { type Options, type StartOptions, toStartRequest } from '../session-actions.ts'
import { judgePage, type Verdict } from './judge-page.ts'
import { readOutput } from './read-output.ts'

export async function checkApp(
  context: CliContext,
  name: string,
  options: Options & StartOptions & { readonly websocket?: string },
): Promise<void> {
  const client = await connect(context, options)
  const sessions = new OwnSessions({ client })
  const signal = context.stopSignal()
  const started = await sessions.start({
    ...toStartRequest(name, options),
    name: 'atelier app check',
  })
  const reading = readOutput(
    client.events(`/api/v1/sessions/${started.id}/output`, signal),
    (line) => {
      if (!options.json) context.stderr.write(`${line}\n`)
    },
  )
  // A token opens no session.
  const opensPage =
    namedAtelier(context.environment) === undefined && loginInUse(context, options) === undefined
  let now = started
  let verdict: Verdict = { problems: [] }
  try {
    now = await sessions.until(started, ({ state }) => state !== 'Starting', signal)
    if (now.state !== 'Active')
      verdict = { problems: [now.reason ?? `Its session is ${now.state}.`] }
    else if (opensPage) {
      const { localVisitor } = await import('./visitor.ts')
      verdict = await judgePage(now.url, await localVisitor(context, options), options.websocket)
    }
  } finally {
    // Not by force, so that the app can return its licence.
    if (!hasEnded(now)) await sessions.until(await sessions.stop(now, { force: false }), hasEnded)
    // The removal deletes the session's output.
    await reading
    await sessions.remove(now)
  }
  const { hints, waits, output } = await reading
  const problems = [...verdict.problems, ...(now.state === 'Active' ? [] : waits), ...hints]
  const opened =
    verdict.webSocket === undefined
      ? 'page opens. If it has a WebSocket, check that with --websocket PATH'
      : 'page and WebSocket open'
  const page = opensPage
    ? `, and its ${opened}`
    : '. To check its page too, run this command on a node'
  const report = [`${name} does not work as it should:`, ...indented(problems)]
  if (output.length > 0) report.push('Its last output:', ...indented(output))
  const text = problems.length === 0 ? `${name} starts${page}.` : report.join('\n')
  print(context, options, { text, json: { name, problems, output } })
  if (problems.length > 0) throw new ExitWith(EXIT.error)
}

function hasEnded({ state }: OwnSession): boolean {
  return isFinal(state as SessionState)
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`)
}
