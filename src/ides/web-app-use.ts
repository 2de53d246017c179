import type { Ide } from './ide.ts'

/**
 * Detects user activity in a web app. Requests of the page's own scripts (Fetch Metadata,
 * Sec-Fetch-Dest `empty`) do not count: pages such as TensorBoard send them even in a forgotten
 * tab.
 */
export const WEB_APP_USE: Pick<Ide, 'isUse' | 'isUseFrame'> = {
  isUse: ({ method, headers }) =>
    (method !== 'GET' && method !== 'HEAD') || headers?.['sec-fetch-dest'] !== 'empty',
  isUseFrame: () => true,
}
