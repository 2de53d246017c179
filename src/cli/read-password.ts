import { Writable } from 'node:stream'
import { createInterface } from 'node:readline/promises'
import type { CliContext } from './context.ts'
import { CommandFailure } from './failure.ts'

/** Reads a password from the first line of standard input. On a terminal, it prompts for it and does not show it. */
export async function readPassword(
  { stdin, stderr }: CliContext,
  what = 'Password',
): Promise<string> {
  const isTerminal = 'isTTY' in stdin && stdin.isTTY === true
  if (isTerminal) stderr.write(`${what}: `)
  const lines = createInterface({
    input: stdin,
    // readline would echo the password here.
    output: new Writable({ write: (_chunk, _encoding, done) => done() }),
    terminal: isTerminal,
  })
  try {
    for await (const line of lines) {
      if (isTerminal) stderr.write('\n')
      return line
    }
    throw new CommandFailure('USAGE', `There is no ${what.toLowerCase()} on standard input.`)
  } finally {
    lines.close()
  }
}
