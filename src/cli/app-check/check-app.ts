import { isFinal, type SessionState } from '../../sessions/session.ts'
import { connect, namedAtelier } from '../client/connect.ts'
import { OwnSessions } from '../client/own-sessions.ts'
import type { CliContext } from '../context.ts'
import { EXIT, ExitWith } from '../failure.ts'
import { print } from '../print.ts'
import { type Options, type StartOptions, wantedSession } from '../session-actions.ts'
import { judgePage } from './judge-page.ts'
import { readOutput } from './read-output.ts'

/** `atelier app check` */
export async function checkApp(
  context: CliContext,
  name: string,
  options: Options & StartOptions,
): Promise<void> {
  const client = await connect(context, options)
  const sessions = new OwnSessions({ client })
  const signal = context.stopSignal()
  const started = await sessions.start({
    ...wantedSession(name, options),
    name: 'atelier app check',
  })
  const reading = readOutput(
    client.events(`/api/v1/sessions/${started.id}/output`, signal),
    (line) => {
      if (!options.json) context.stderr.write(`${line}\n`)
    },
  )
  // A token opens no session.
  const opensPage = namedAtelier(context.environment) === undefined
  let isReady = false
  let problem: string | undefined
  try {
    const now = await sessions.until(started, ({ state }) => state !== 'Starting', signal)
    isReady = now.state === 'Active'
    if (!isReady) problem = now.reason ?? `Its session is ${now.state}.`
    else if (opensPage) problem = await judgePage(now.url, (path) => client.page(path))
  } finally {
    const stopping = await sessions.stop(started, true)
    if (stopping !== undefined) {
      await sessions.until(stopping, ({ state }) => isFinal(state as SessionState))
      await reading
      await sessions.stop(stopping, true)
    }
  }
  const { hints, waits, output } = await reading
  // The Launcher's word for the end of this check.
  if (isReady && output.at(-1) === 'Killed') output.pop()
  const problems = [
    ...(problem === undefined ? [] : [problem]),
    ...(isReady ? [] : waits),
    ...hints,
  ]
  const page = opensPage
    ? ', and its page opens'
    : '. To check its page too, run this command on a node'
  const report = [`${name} does not work as it should:`, ...indented(problems)]
  if (output.length > 0) report.push('Its last output:', ...indented(output))
  const text = problems.length === 0 ? `${name} starts${page}.` : report.join('\n')
  print(context, options, { text, json: { name, problems, output } })
  if (problems.length > 0) throw new ExitWith(EXIT.error)
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`)
}
