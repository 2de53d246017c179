import { randomUUID } from 'node:crypto'
import { z } from 'zod'
import type { BuiltInIde } from '../../../config/ide-names.ts'
import type { Browser } from './browser.ts'

/**
 * Returns the path of a WebSocket that the pages of this IDE would open. Undefined for RStudio, which only opens them
 * for terminals. For Jupyter, this starts a kernel, which ends with the session.
 */
export async function socketPath(
  ide: BuiltInIde,
  browser: Browser,
  sessionUrl: string,
): Promise<string | undefined> {
  if (ide === 'rstudio') return undefined
  if (ide === 'vscode') {
    return `${sessionUrl}?reconnectionToken=${randomUUID()}&reconnection=false&skipWebSocketFrames=false`
  }
  const { status, body } = await browser.send('POST', `${sessionUrl}api/kernels`, {})
  if (status !== 201)
    throw new Error(`Jupyter cannot start a kernel: it responded with status ${status}`)
  const { id } = z.object({ id: z.string() }).parse(JSON.parse(body))
  return `${sessionUrl}api/kernels/${id}/channels`
}
