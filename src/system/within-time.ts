import { addAbortListener } from 'node:events'

/**
 * Runs `work` with a signal that is aborted with `signal`, or after `ms`. Use it for frequent work under a signal that
 * lives long: for each call of `AbortSignal.any`, Node 20 keeps some memory as long as that signal exists.
 */
export async function withinTime<T>(
  ms: number,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const limit = new AbortController()
  if (signal.aborted) limit.abort(signal.reason)
  const listening = addAbortListener(signal, () => limit.abort(signal.reason))
  const timeout = () => limit.abort(new DOMException(`No result after ${ms} ms.`, 'TimeoutError'))
  const timer = setTimeout(timeout, ms)
  try {
    return await work(limit.signal)
  } finally {
    clearTimeout(timer)
    listening[Symbol.dispose]()
  }
}
