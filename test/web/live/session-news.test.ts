import t from 'tap'
import type { SessionState } from '../../../src/placement/session-state.ts'
import { detectNews } from '../../../src/web/live/use-server-events.ts'
import { parseSignInReason, reasonText } from '../../../src/web/sign-in/sign-in-reason.ts'
import { sessionView } from '../../browser/scenes.ts'

t.test('notifies the user only when a session is ready, fails, is lost or is back', async (t) => {
  const view = (state: SessionState) => sessionView('a', { state, name: 'tax' })
  t.match(detectNews(view('Starting'), view('Active')), { title: 'tax is ready', url: '/s/a/' })
  t.match(detectNews(view('Active'), view('Failed')), { title: 'tax failed', url: '/sessions/a' })
  t.match(detectNews(view('Idle'), view('Lost')), { title: 'tax is lost', body: /node-1/ })
  t.match(detectNews(view('Lost'), view('Idle')), { title: 'tax is back', url: '/s/a/' })
  t.equal(detectNews(view('Lost'), view('Starting')), null)
  t.equal(detectNews(view('Lost'), view('Lost')), null)
  t.equal(detectNews(view('Idle'), view('Active')), null)
  t.equal(detectNews(view('Active'), view('Active')), null)
  t.equal(detectNews(view('Active'), view('Stopped')), null)
  t.equal(
    detectNews(undefined, view('Failed')),
    null,
    'a session that the page did not know has not changed',
  )
})

t.test('shows only known reasons for a sign-in', async (t) => {
  t.match(reasonText('signed-out-elsewhere'), /another tab/)
  for (const other of [null, undefined, 7, {}, 'nonesuch', '<b>'])
    t.equal(reasonText(parseSignInReason(other)), null)
})
