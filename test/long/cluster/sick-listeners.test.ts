import t from 'tap'
import { sickListeners } from './stories/sick-listeners.ts'

t.test('all nodes know 1000 sessions although their listeners fail in turn', (t) =>
  sickListeners(t, 3, 1000),
)
