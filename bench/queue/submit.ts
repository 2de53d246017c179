import type { ApiUser } from '../../test/fixtures/api.ts'

/** Sends a POST, and returns the id in its response. Throws if it is refused. */
export async function postJson(user: ApiUser, path: string, body: object): Promise<string> {
  const response = await user.request<{ id: string }>('POST', `/api/v1${path}`, body)
  if (response.status < 300) return response.body.id
  throw new Error(`POST ${path}: ${response.status} ${JSON.stringify(response.body)}`)
}

/** Submits a sweep whose jobs get the numbers from 1 to `size`, and returns its id. */
export function submitSweep(user: ApiUser, script: string, size: number): Promise<string> {
  const rows = Array.from({ length: size }, (_, index) => [String(index + 1)])
  return postJson(user, '/sweeps', { request: { script }, names: ['n'], rows })
}
