import { Button } from '@mantine/core'
import { IconDownload } from '@tabler/icons-react'
import type { UseInfiniteQueryResult } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { SmallButton } from '../shell/buttons.tsx'

/** Downloads a list from this path of the API. */
export function DownloadButton({ path, as }: { path: string; as: string }): ReactNode {
  return (
    <SmallButton
      component="a"
      href={`/api/v1${path}`}
      download
      leftSection={<IconDownload size={16} aria-hidden />}
    >
      Download as {as}
    </SmallButton>
  )
}

/** Loads the next page of a list, if there is one. */
export function MoreButton({ list }: { list: UseInfiniteQueryResult }): ReactNode {
  if (!list.hasNextPage) return null
  return (
    <Button
      mt="md"
      variant="default"
      loading={list.isFetchingNextPage}
      onClick={() => void list.fetchNextPage()}
    >
      Show more
    </Button>
  )
}
