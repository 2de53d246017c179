import type { Right } from '../../config/tables/roles-table.ts'
import { useMe } from '../api/queries.ts'

/** Returns a test of whether the user has a right. Only administrators pass it without a right. */
export function useMay(): (right?: Right) => boolean {
  const { role, rights = [] } = useMe().data ?? {}
  return (right) => role === 'administrator' || (right !== undefined && rights.includes(right))
}

/** The administration pages, and the rights with which roles open them. */
export const ADMIN_PAGES = [
  { to: '/admin', title: 'Dashboard', right: 'view' },
  { to: '/admin/users', title: 'Users', right: 'view' },
  { to: '/admin/usage', title: 'Usage', right: 'usage' },
  { to: '/admin/history', title: 'History', right: 'view' },
  { to: '/admin/publications', title: 'Publications', right: undefined },
  { to: '/admin/notices', title: 'Notices', right: undefined },
  { to: '/admin/audit', title: 'Audit log', right: 'audit' },
  { to: '/cluster', title: 'Cluster', right: undefined },
] as const

/** Returns the administration pages that the user may open. */
export function useAdminPages(): readonly (typeof ADMIN_PAGES)[number][] {
  const may = useMay()
  return ADMIN_PAGES.filter(({ right }) => may(right))
}
