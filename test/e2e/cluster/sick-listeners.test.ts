import t from 'tap'
import { sickListeners } from './stories/sick-listeners.ts'

t.test('nodes know all sessions after their database listeners have failed', (t) =>
  sickListeners(t, 1, 300),
)
