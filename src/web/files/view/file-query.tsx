import { Skeleton, Text } from '@mantine/core'
import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import { createContext, type ReactNode, use } from 'react'
import { ApiError, isPendingError } from '../../api/api.ts'
import { useServices } from '../../api/services.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { PendingNote } from '../../shell/pending-note.tsx'
import { contentAddress } from '../page/addresses.ts'
import { type ReadPart, UnreadableFile } from './ranged-file.ts'

/** Returns the address of a file's bytes. A published file has another one than the user's own files. */
export const FileAddress = createContext(contentAddress)

/** Loads something from a file. `part` distinguishes the things that one file has. */
export function useFileQuery<T>(
  path: string,
  part: string,
  load: (readPart: ReadPart) => Promise<T>,
): UseQueryResult<T> {
  const { api } = useServices()
  const address = use(FileAddress)(path)
  return useQuery({
    queryKey: ['file', address, part],
    queryFn: ({ signal }) => load((range) => api.readPart(address, { ...range, signal })),
    staleTime: Infinity,
    gcTime: 0,
    structuralSharing: false,
    retry: (count, error) =>
      isPendingError(error) || (count < 2 && error instanceof ApiError && error.status >= 500),
  })
}

/** What the page shows until it has the content of a file. */
export function NotLoaded({ query }: { query: UseQueryResult }): ReactNode {
  const { error, failureReason, refetch } = query
  if (isPendingError(failureReason)) return <PendingNote reason={failureReason} />
  if (error === null) return <Placeholder />
  if (error instanceof ApiError) {
    return <LoadProblem title="The file could not be loaded" error={error} onRetry={refetch} />
  }
  return (
    <Text role="alert">
      {error instanceof UnreadableFile
        ? error.message
        : `This file is damaged, or has a form that this page cannot read (${error.message}).`}{' '}
      Download the file to open it in another program.
    </Text>
  )
}

export function Placeholder(): ReactNode {
  return <Skeleton height={320} radius="md" aria-hidden />
}
