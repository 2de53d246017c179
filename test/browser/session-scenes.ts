import type { Page } from 'playwright-core'
import { clusterChoice } from '../fixtures/sessions/cluster-choice.ts'
import { json, refuse } from './answers.ts'
import type { Scene } from './scene-check.ts'
import { manySessions, sessionView, someTokens } from './scenes.ts'

const STATES = [
  sessionView('starting', { state: 'Starting', name: 'analysis' }),
  sessionView('stopping', { state: 'Stopping' }),
  sessionView('stopped', { state: 'Stopped', reason: 'Stopped by its owner.' }),
  sessionView('failed', {
    state: 'Failed',
    reason: 'The IDE ended with exit code 1 before it answered.',
    logTail: 'Traceback (most recent call last):\nModuleNotFoundError: No module named jupyter',
  }),
]

const minutes = (count: number) => new Date(Date.now() + count * 60_000).toISOString()
const SLURM = { cluster: 'Slurm', stopsAt: null }
const ELSEWHERE = [
  sessionView('waiting', {
    ...SLURM,
    state: 'Starting',
    name: 'training',
    waitsFor: 'It starts when enough processors and memory are free.',
    expectedStart: minutes(45),
  }),
  sessionView('long', { ...SLURM, name: 'long', host: 'n1', endsAt: minutes(300) }),
  sessionView('near', { ...SLURM, name: 'near its end', host: 'n17', endsAt: minutes(9) }),
  sessionView('here', { name: 'here' }),
]

const many = { sessions: manySessions(7), failing: ['many1'] }
const heading = { heading: 'Sessions' }
/** Scenes of the session, token and settings pages, and of the sign-in and error pages. */
export const SESSION_SCENES: readonly Scene[] = (
  [
    {
      name: 'sign-in',
      path: '/sign-in',
      responses: { signedOut: true },
      heading: 'Sign in to Atelier',
    },
    {
      name: 'sign-in-proxied',
      path: '/sign-in',
      responses: { signedOut: true, more: answerProxied },
      heading: 'Sign in to Atelier',
      show: (page) => page.getByRole('link', { name: 'Go to the sign-in page' }).waitFor(),
    },
    {
      name: 'cluster-for-users',
      path: '/cluster',
      responses: { isUser: true },
      heading: 'This page is for administrators',
    },
    { name: 'home-empty', path: '/', responses: { sessions: [] }, heading: /first session/ },
    { name: 'home-few', path: '/', responses: { sessions: manySessions(4) }, ...heading },
    { name: 'home-many', path: '/', responses: { sessions: manySessions(14) }, ...heading },
    { name: 'home-sorted', path: '/?sort=-cpu&state=running', responses: many, ...heading },
    { name: 'home-no-match', path: '/?q=nonesuch', responses: many, heading: 'No session matches' },
    {
      name: 'user-menu',
      path: '/',
      responses: many,
      heading: 'Sessions',
      show: async (page) => {
        await page.getByRole('button', { name: /: menu$/ }).click()
        await page.getByRole('menuitem', { name: 'API tokens' }).waitFor()
      },
    },
    {
      name: 'row-menu',
      path: '/',
      responses: many,
      heading: 'Sessions',
      show: async (page) => {
        await page.getByRole('button', { name: 'More actions for analysis 0' }).click()
        await page.getByRole('menuitem', { name: 'Force stop' }).waitFor()
      },
    },
    {
      name: 'new-session',
      path: '/',
      responses: many,
      heading: 'New session',
      show: async (page) => {
        await page.keyboard.press('n')
        await page.getByRole('radio', { name: 'JupyterLab', exact: true }).waitFor()
        await page.getByRole('group', { name: 'Versions' }).waitFor()
      },
    },
    {
      name: 'new-session-elsewhere',
      path: '/',
      responses: { ...many, more: answerClusters },
      heading: 'New session',
      show: async (page) => {
        await page.keyboard.press('n')
        const dialog = page.getByRole('dialog')
        await dialog.getByLabel('Cluster').selectOption('Slurm')
        await dialog.getByLabel('Resources').selectOption('Choose freely')
        await dialog.getByLabel('Partition').selectOption('gpu')
        await dialog.getByLabel('GPUs').selectOption('2')
        await dialog.getByLabel('Processors').fill('65')
        await dialog.getByRole('button', { name: 'Start session' }).click()
        await dialog.getByText('gpu allows at most 64 processors.').waitFor()
      },
    },
    { name: 'home-elsewhere', path: '/', responses: { sessions: ELSEWHERE }, ...heading },
    {
      name: 'start-waiting',
      path: '/sessions/waiting',
      responses: { sessions: ELSEWHERE },
      heading: 'Starting training',
    },
    { name: 'bulk-question', path: '/', responses: many, heading: /^Stop \d/, show: askToStop },
    {
      name: 'bulk-failed',
      path: '/',
      responses: many,
      heading: /^Stopping/,
      show: async (page) => {
        await askToStop(page)
        await page.getByRole('button', { name: /^Stop \d+ sessions$/ }).click()
        await page.getByText('1 session failed').waitFor()
      },
    },
    {
      name: 'shortcuts',
      path: '/',
      responses: many,
      heading: 'Keyboard shortcuts',
      show: (page) => page.keyboard.press('?'),
    },
    { name: 'tokens-empty', path: '/tokens', responses: { tokens: [] }, heading: /no tokens/ },
    { name: 'tokens', path: '/tokens', responses: { tokens: someTokens() }, heading: 'API tokens' },
    {
      name: 'new-token',
      path: '/tokens',
      responses: { tokens: someTokens() },
      heading: 'New token',
      show: async (page) => {
        await page.getByRole('button', { name: 'New token' }).click()
        await page.getByRole('button', { name: 'Create token' }).click()
        await page.getByText('Enter a name').waitFor()
      },
    },
    {
      name: 'token-created',
      path: '/tokens',
      responses: { tokens: someTokens() },
      heading: 'Token nightly',
      show: async (page) => {
        await page.getByRole('button', { name: 'New token' }).click()
        await page.getByRole('textbox', { name: 'Name' }).fill('nightly')
        await page.getByRole('button', { name: 'Create token' }).click()
        await page.getByRole('button', { name: 'Copy token' }).waitFor()
      },
    },
    { name: 'settings', path: '/settings', heading: 'Settings' },
    { name: 'start-starting', path: '/sessions/starting', heading: 'Starting analysis' },
    { name: 'start-stopping', path: '/sessions/stopping', heading: 'Stopping JupyterLab' },
    { name: 'start-stopped', path: '/sessions/stopped', heading: 'JupyterLab has stopped' },
    { name: 'start-failed', path: '/sessions/failed', heading: 'JupyterLab failed' },
    { name: 'start-missing', path: '/sessions/gone', heading: 'Session not found' },
    {
      name: 'not-found',
      path: '/nonesuch/page',
      heading: 'Page not found',
    },
    {
      name: 'proxy-unreachable',
      path: '/s/broken/?code=IDE_UNREACHABLE',
      heading: 'The session does not answer.',
    },
    {
      name: 'proxy-missing',
      path: '/s/broken/?code=SESSION_NOT_FOUND',
      heading: 'This session does not exist or is not yours.',
    },
  ] satisfies readonly Scene[]
).map((scene: Scene) => ({ ...scene, responses: { sessions: STATES, ...scene.responses } }))

/** Offers the Slurm cluster `Slurm` beside the local one, with free choice of resources. */
async function answerClusters(page: Page): Promise<void> {
  const most = { maxCpus: 64, maxMemoryMib: 262_144, maxSeconds: 172_800, features: ['avx512'] }
  const slurm = clusterChoice('Slurm', {
    ...most,
    gpus: [],
    queues: ['short', 'gpu'],
    queueDetails: [
      { ...most, name: 'short', isDefault: true, gpus: [] },
      { ...most, name: 'gpu', isDefault: false, gpus: [{ type: 'a100', max: 4 }] },
    ],
    accounts: ['physics', 'course'],
    qos: ['normal', 'urgent'],
    images: ['rocker-4.5.sif'],
    timeLimits: true,
    custom: true,
  })
  const local = clusterChoice('Local', { isDefault: true })
  await page.route('**/api/v1/session-choices', (route) =>
    json(route, 200, { clusters: [local, slurm] }),
  )
}

async function askToStop(page: Page): Promise<void> {
  await page.getByRole('checkbox', { name: 'Select all shown' }).check()
  await page.getByRole('button', { name: /^Stop \d+ sessions…$/ }).click()
  await page.getByRole('dialog').waitFor()
}

async function answerProxied(page: Page): Promise<void> {
  const signInUrl = 'https://sso.example.com/'
  await page.route('**/api/v1/sign-in', (route) =>
    json(route, 200, { method: 'proxied', signInUrl, signOutUrl: null }),
  )
  await page.route('**/api/v1/sign-in/proxied?*', (route) => refuse(route, 'NOT_SIGNED_IN'))
}
