import type { Page } from 'playwright-core'
import { AUDIT_SCENE } from './audit-scenes.ts'
import {
  mockDashboard,
  someNotices,
  someProjects,
  type DashboardScene,
} from './dashboard-scenes.ts'
import type { Scene } from './scene-check.ts'
import { sessionView } from './scenes.ts'
import { mockUsers } from './user-scenes.ts'

/** Returns the API responses for administrators. */
export const has = (scene: DashboardScene) => ({
  more: (page: Page) => mockDashboard(page, scene),
})
const admin = { path: '/admin', heading: 'Dashboard' }
const charts = (page: Page) => page.getByRole('figure', { name: 'Memory in use' }).waitFor()
/** Scenes of the administrator pages, the history pages and the projects on the home page. */
export const ADMIN_SCENES: readonly Scene[] = [
  { name: 'dashboard', ...admin, responses: has({}), show: charts },
  {
    name: 'dashboard-month',
    ...admin,
    responses: has({}),
    show: async (page) => {
      await page.getByRole('button', { name: 'Month' }).click()
      await page.getByRole('heading', { name: 'Over the last 30 days' }).waitFor()
      await charts(page)
    },
  },
  {
    name: 'dashboard-first-minute',
    ...admin,
    responses: has({ series: 'one' }),
    show: charts,
  },
  {
    name: 'dashboard-empty',
    ...admin,
    responses: has({ many: false, series: 'none' }),
    show: (page) => page.getByText('Atelier adds a point every minute.').waitFor(),
  },
  {
    name: 'dashboard-user',
    ...admin,
    responses: has({}),
    heading: 'Running now',
    show: async (page) => {
      await page.getByRole('link', { name: 'Running sessions and jobs of bob' }).click()
      await page.getByText('only bob').waitFor()
    },
  },
  {
    name: 'dashboard-stop',
    ...admin,
    responses: has({}),
    heading: 'Stop the session of alice?',
    show: (page) =>
      page.getByRole('button', { name: 'Stop the session “thesis” of alice' }).first().click(),
  },
  {
    name: 'dashboard-error',
    ...admin,
    responses: has({ unavailable: true }),
    show: (page) => page.getByText('The dashboard could not be loaded').waitFor(),
  },
  {
    name: 'dashboard-lost-node',
    ...admin,
    responses: has({ series: 'none', lost: true }),
    show: (page) => page.getByRole('alert').getByText('node-3 does not respond').waitFor(),
  },
  ...['Users', 'Usage'].map((heading): Scene => ({
    name: `admin-${heading.toLowerCase()}`,
    path: `/admin/${heading.toLowerCase()}`,
    heading,
    responses: { more: mockUsers },
    show: (page) => page.getByText('50 of 300 users').waitFor(),
  })),
  {
    name: 'admin-history',
    path: '/admin/history',
    heading: 'History',
    responses: has({}),
    show: (page) => page.getByRole('button', { name: 'Show more' }).waitFor(),
  },
  {
    name: 'admin-history-none',
    path: '/admin/history?state=Killed&user=alice',
    heading: 'History',
    responses: has({}),
    show: (page) => page.getByText('No ended session or job matches these filters.').waitFor(),
  },
  AUDIT_SCENE,
  {
    name: 'own-history',
    path: '/history',
    heading: 'History',
    responses: has({}),
    show: (page) => page.getByText('This month:').waitFor(),
  },
  {
    name: 'admin-notices',
    path: '/admin/notices',
    heading: 'All notices',
    responses: has({ notices: someNotices() }),
    show: (page) => page.getByRole('table', { name: 'Notices' }).waitFor(),
  },
  {
    name: 'home-projects',
    path: '/',
    heading: 'Recent projects',
    responses: {
      ...has({ projects: someProjects(), notices: someNotices() }),
      sessions: [sessionView('on', { folder: '/home/alice/notes', ide: 'vscode' })],
    },
    show: (page) => page.getByText('Show all 9 projects').waitFor(),
  },
  {
    name: 'home-projects-none',
    path: '/',
    heading: 'Recent projects',
    responses: { ...has({}), sessions: [] },
    show: (page) => page.getByText('No projects yet.').waitFor(),
  },
]
