import t from 'tap'
import { allStart } from '../../launcher/plugins/local/fixtures/login-jobs.ts'

t.test('a hundred simultaneous starts all run', (t) => allStart(t, 100))
