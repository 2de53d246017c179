import { z } from 'zod'
import { ApiCalls } from './api-calls.ts'

// A loose object, so that --json prints all fields of the API.
const noticeBody = z.looseObject({
  id: z.string(),
  text: z.string(),
  severity: z.string(),
  from: z.string(),
  until: z.string().nullable(),
  dismissible: z.boolean(),
})

export type ClusterNotice = z.infer<typeof noticeBody>

/** A new notice. Times are in ISO 8601; null means from now on, or without end. */
interface NoticeRequest {
  readonly text: string
  readonly severity: string
  readonly from: string | null
  readonly until: string | null
  readonly dismissible: boolean
}

export class ClusterNotices extends ApiCalls {
  /** Returns all notices, including future and expired ones. */
  async list(): Promise<readonly ClusterNotice[]> {
    const answer = await this.client.request('GET', '/api/v1/notices?all=true')
    return z.object({ items: z.array(noticeBody) }).parse(answer).items
  }

  /** Creates a notice, which all users see. */
  async create(request: NoticeRequest): Promise<ClusterNotice> {
    return noticeBody.parse(await this.client.request('POST', '/api/v1/notices', request))
  }

  async remove(id: string): Promise<void> {
    await this.client.request('DELETE', `/api/v1/notices/${encodeURIComponent(id)}`)
  }
}
