import { shellQuote } from '../system/shell-quote.ts'
import type { PlannedStep } from './plan.ts'
import type { Action, WriteAction } from './step.ts'

const READERS: Readonly<Record<WriteAction['readers'], string>> = {
  all: '',
  node: ' for root and the group atelier',
  root: ' for root only',
}

/** Returns a command as an administrator would type it. */
export function formatCommand(command: readonly string[]): string {
  return command.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : shellQuote(word))).join(' ')
}

/** Returns each file and command of the steps, without secrets. */
export function describeSteps(steps: readonly PlannedStep[]): string {
  const shown = steps.filter(({ actions }) => actions.length > 0)
  return shown
    .map(({ title, actions }, index) =>
      [`[${index + 1}/${shown.length}] ${title}`, ...actions.map(describeAction)].join('\n'),
    )
    .join('\n\n')
}

function describeAction(action: Action): string {
  if (action.kind === 'run') {
    const { command, input, secret } = action
    const shown = secret ? input?.replaceAll(secret, '(secret)') : input
    return `$ ${formatCommand(command)}${shown === undefined ? '' : `, with the input:\n${indent(shown)}`}`
  }
  const { path, content, readers } = action
  const line = `Write ${path}${READERS[readers]}`
  if (typeof content === 'object' && 'outputOf' in content)
    return `${line}, with the output of: ${formatCommand(content.outputOf)}`
  return readers === 'all' && typeof content === 'string' ? `${line}:\n${indent(content)}` : line
}

function indent(text: string): string {
  return text.trimEnd().replaceAll(/^(?=.)/gm, '    ')
}
