import { useMutation } from '@tanstack/react-query'
import { ApiError } from '../api/api.ts'
import { useServices } from '../api/services.tsx'

/** A slow home must not delay the start. The session then warns of a missing folder itself. */
const TIMEOUT_MS = 3000

interface FolderCheck {
  /** Calls `proceed` unless the server says that the folder is missing. */
  readonly run: (path: string, proceed: () => void) => void
  readonly isPending: boolean
  /** The path that the last check has not found. */
  readonly missing: string | undefined
}

/** Checks a typed folder before a session starts there, because the session would open the home instead. */
export function useFolderCheck(): FolderCheck {
  const { api } = useServices()
  const check = useMutation({
    mutationFn: (path: string) =>
      api
        .request('GET', `/files?${new URLSearchParams({ path }).toString()}`, {
          signal: AbortSignal.timeout(TIMEOUT_MS),
        })
        .then(
          () => false,
          (error: unknown) => error instanceof ApiError && error.code === 'FOLDER_NOT_FOUND',
        ),
  })
  return {
    run: (path, proceed) =>
      check.mutate(path, { onSuccess: (isMissing) => !isMissing && proceed() }),
    isPending: check.isPending,
    missing: check.data === true ? check.variables : undefined,
  }
}
