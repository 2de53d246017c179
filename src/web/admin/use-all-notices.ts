import {
  useMutation,
  useQueryClient,
  type UseMutationResult,
  type UseQueryResult,
} from '@tanstack/react-query'
import type { NoticeJson } from '../../api/admin/notice-json.ts'
import { useServices } from '../api/services.tsx'
import { useItems } from '../api/use-read.ts'

const ALL = ['notices-all'] as const

/** The content of a new notice; times are ISO 8601. */
type NoticeWish = Pick<NoticeJson, 'text' | 'severity' | 'until' | 'dismissible'> & {
  readonly from: string | null
}

/** Reads all notices, past and future ones too. */
export function useAllNotices(): UseQueryResult<readonly NoticeJson[]> {
  return useItems(ALL, '/notices?all=true')
}

/** Publishes a notice to all users. */
export function useCreateNotice(): UseMutationResult<NoticeJson, Error, NoticeWish> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (body: NoticeWish) => api.request<NoticeJson>('POST', '/notices', { body }),
    onSettled: () => queries.invalidateQueries({ queryKey: ALL }),
  })
}

/** Removes a notice. */
export function useDeleteNotice(): UseMutationResult<null, Error, NoticeJson> {
  const { api } = useServices()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: ({ id }: NoticeJson) => api.request<null>('DELETE', `/notices/${id}`),
    onSettled: () => queries.invalidateQueries({ queryKey: ALL }),
  })
}
