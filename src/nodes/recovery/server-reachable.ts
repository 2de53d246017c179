import { tryPort } from '../../../cluster/index.ts'

const CONNECT_MS = 5000

/** Returns true if the server at this URL accepts or refuses a connection. Either shows that its kernel runs. */
export async function isServerReachable(url: string): Promise<boolean> {
  return (await tryPort(url, CONNECT_MS)) !== 'silent'
}
