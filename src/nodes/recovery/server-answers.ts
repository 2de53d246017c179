import { once } from 'node:events'
import { connect } from 'node:net'
import { urlToHttpOptions } from 'node:url'
import { systemCode } from '../../errors.ts'

const CONNECT_MS = 5000

/** Returns true if the server at this URL accepts or refuses a connection. Either shows that its kernel runs. */
export async function serverAnswers(url: string): Promise<boolean> {
  const { hostname, port, protocol } = urlToHttpOptions(new URL(url))
  const socket = connect(Number(port ?? (protocol === 'https:' ? 443 : 80)), hostname ?? '')
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_MS) })
    return true
  } catch (error) {
    const attempts: unknown[] = error instanceof AggregateError ? error.errors : [error]
    return attempts.some((each) => systemCode(each) === 'ECONNREFUSED')
  } finally {
    socket.destroy()
  }
}
