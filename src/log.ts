import { pino } from 'pino'
import { loggedError } from './log/logged-error.ts'
import { RepeatedErrors } from './log/repeated-errors.ts'
import { visibleText } from './log/visible-text.ts'

/** The methods of pino that Atelier uses, so that tests can pass their own logger. */
export type Log = Pick<pino.Logger, 'debug' | 'info' | 'warn' | 'error'>

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'silent'] as const

/**
 * Creates a logger that writes JSON lines to standard error, without tokens and cookies. Its `level` can change at any
 * time. Repeated warnings and errors get the level debug.
 */
export function createLog(
  level: (typeof LOG_LEVELS)[number],
  process: string,
): Log & { level: string } {
  const repeated = new RepeatedErrors()
  const { warn = 40 } = pino.levels.values
  return pino(
    {
      level,
      hooks: {
        streamWrite: (line) => `${visibleText(line.slice(0, -1))}\n`,
        logMethod(args, method, severity) {
          if (severity >= warn && repeated.has(args)) this.debug(...args)
          else method.apply(this, args)
        },
      },
      serializers: { err: loggedError },
      base: { process },
      timestamp: pino.stdTimeFunctions.isoTime,
      redact: {
        paths: [
          'token',
          'secret',
          'password',
          '*.token',
          '*.password',
          '*.*.password',
          '*.cookie',
          '*.authorization',
        ],
        remove: true,
      },
    },
    standardError(),
  )
}

/** Returns standard error as a stream that drops the lines which it cannot write, so that a full disk ends no process. */
function standardError(): pino.DestinationStream {
  // After an error, a destination would keep all later lines in memory.
  const open = (): pino.DestinationStream =>
    pino.destination({ dest: 2, sync: true }).once('error', () => (destination = open()))
  let destination = open()
  return { write: (line) => destination.write(line) }
}
