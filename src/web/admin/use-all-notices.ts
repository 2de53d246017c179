import type { UseMutationResult, UseQueryResult } from '@tanstack/react-query'
import type { NoticeJson } from '../../api/admin/notice-json.ts'
import { useChange, useItems } from '../api/use-read.ts'

const ALL = ['notices-all'] as const

/** The content of a new notice; times are ISO 8601. */
type NoticeRequest = Pick<NoticeJson, 'text' | 'severity' | 'until' | 'dismissible'> & {
  readonly from: string | null
}

/** Reads all notices, past and future ones too. */
export function useAllNotices(): UseQueryResult<readonly NoticeJson[]> {
  return useItems(ALL, '/notices?all=true')
}

export function useCreateNotice(): UseMutationResult<NoticeJson, Error, NoticeRequest> {
  return useChange(ALL, (api, body) => api.request<NoticeJson>('POST', '/notices', { body }))
}

export function useDeleteNotice(): UseMutationResult<null, Error, NoticeJson> {
  return useChange(ALL, (api, { id }) => api.request<null>('DELETE', `/notices/${id}`))
}
