import { ApiError, parseApiError } from '../../api/api.ts'

/** A part of a file on its way to the server. */
export interface SentPart {
  readonly method: 'PUT' | 'POST'
  /** The path below /api/v1, with its query. */
  readonly address: string
  readonly body: Blob
  readonly signal: AbortSignal
  readonly onProgress: (bytes: number) => void
}

/** Sends a part of a file, or several small files. Unlike `fetch`, XMLHttpRequest reports its progress. Every failure is an ApiError. */
export function sendPart<T>({ method, address, body, signal, onProgress }: SentPart): Promise<T> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest()
    const stop = (): void => request.abort()
    request.open(method, `/api/v1${address}`)
    request.setRequestHeader('content-type', 'application/octet-stream')
    request.setRequestHeader('x-atelier-person', 'true')
    request.upload.addEventListener('progress', ({ loaded }) => onProgress(loaded))
    request.addEventListener('loadend', () => {
      signal.removeEventListener('abort', stop)
      const { status, responseText } = request
      if (status === 200) resolve(JSON.parse(responseText))
      else if (status === 0) reject(new ApiError('NETWORK', 0, 'The server does not respond.'))
      else reject(parseApiError(status, responseText))
    })
    signal.addEventListener('abort', stop)
    request.send(body)
  })
}
