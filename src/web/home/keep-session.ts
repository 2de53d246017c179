import { type SessionChange, useSessionChange } from '../api/actions.ts'

/** Keeps a session until a time in ms since 1970; null restores the normal limits. */
export function useKeepSession(): SessionChange<{ until: number | null }> {
  return useSessionChange('kept', (api, path, { until }) =>
    api.request('PUT', `${path}/keep`, {
      body: { until: until === null ? null : new Date(until).toISOString() },
    }),
  )
}
