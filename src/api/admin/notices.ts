import { z } from 'zod'
import type { NewNotice, Notice } from '../../notices/notice.ts'
import type { Notices } from '../../notices/notices.ts'
import type { Api } from '../api.ts'
import {
  noticeResponse,
  noticeBody,
  noticeChanges,
  noticeJson,
  noticesResponse,
} from './notice-json.ts'
import { requireAdministrator } from '../others.ts'
import { queryFlag } from '../request-fields.ts'

export interface NoticeDeps {
  readonly notices: Pick<
    Notices,
    'visible' | 'listNotices' | 'createNotice' | 'changeNotice' | 'removeNotice' | 'on' | 'off'
  >
}

const params = { id: z.string() }

const listNotices = {
  id: 'listNotices',
  method: 'get',
  path: '/notices',
  summary: 'List the current notices, highest severity first',
  query: {
    all: queryFlag('For administrators: include past and future notices.'),
  },
  errors: ['ADMINISTRATORS_ONLY'],
  responses: { 200: { description: 'The notices.', body: noticesResponse } },
} as const

const createNotice = {
  id: 'createNotice',
  administrators: true,
  method: 'post',
  path: '/notices',
  summary: 'Create a notice for all users',
  body: noticeBody,
  responses: {
    201: { description: 'The new notice. Open pages show it at once.', body: noticeResponse },
  },
} as const

const changeNotice = {
  id: 'changeNotice',
  administrators: true,
  method: 'patch',
  path: '/notices/{id}',
  summary: 'Change a notice; users who dismissed it see it again',
  params,
  body: noticeChanges,
  errors: ['NOTICE_NOT_FOUND'],
  responses: { 200: { description: 'The notice as it is now.', body: noticeResponse } },
} as const

const deleteNotice = {
  id: 'deleteNotice',
  administrators: true,
  method: 'delete',
  path: '/notices/{id}',
  summary: 'Remove a notice',
  params,
  errors: ['NOTICE_NOT_FOUND'],
  responses: { 204: { description: 'The notice was removed.' } },
} as const

export function noticeRoutes(api: Api, { notices }: NoticeDeps): void {
  api.add('read', listNotices, async (request) => {
    if (request.query.all === 'true') requireAdministrator(request)
    const found = request.query.all === 'true' ? await notices.listNotices() : notices.visible()
    return { status: 200, body: { items: found.map(noticeJson) } }
  })

  api.add('admin', createNotice, async ({ user, body: { from, until, ...reported }, record }) => {
    const notice = await notices.createNotice(user, { ...reported, beginsAt: from, endsAt: until })
    record?.({ action: 'notice.published', details: noticeDetails(notice) })
    return { status: 201, body: noticeJson(notice) }
  })

  api.add(
    'admin',
    changeNotice,
    async ({ params, body: { text, severity, dismissible, ...times }, record }) => {
      const changes: Partial<NewNotice> = {
        ...(text !== undefined && { text }),
        ...(severity !== undefined && { severity }),
        ...(dismissible !== undefined && { dismissible }),
        ...(times.from !== undefined && { beginsAt: times.from }),
        ...(times.until !== undefined && { endsAt: times.until }),
      }
      const notice = await notices.changeNotice(params.id, changes)
      record?.({ action: 'notice.changed', details: noticeDetails(notice) })
      return { status: 200, body: noticeJson(notice) }
    },
  )

  api.add('admin', deleteNotice, async ({ params, record }) => {
    const notice = await notices.removeNotice(params.id)
    record?.({ action: 'notice.removed', details: noticeDetails(notice) })
    return { status: 204 }
  })
}

function noticeDetails(notice: Notice) {
  const { id, text, severity, from, until } = noticeJson(notice)
  return { notice: id, text, severity, from, until }
}
