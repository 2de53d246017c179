import { stdSerializers } from 'pino'
import { systemCode } from '../errors.ts'

/** Returns an error for the log. An unavailable database is no defect of Atelier, so that error has no stack. */
export function loggedError(error: Error): unknown {
  const logged = stdSerializers.err(error)
  return systemCode(error) === 'DATABASE_UNAVAILABLE' ? { ...logged, stack: undefined } : logged
}
