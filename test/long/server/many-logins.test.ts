import t from 'tap'
import { isRoot } from '../../fixtures/identity/accounts.ts'
import { allStart } from '../../launcher/plugins/local/fixtures/login-jobs.ts'

t.test('a hundred simultaneous starts all run', { skip: !isRoot }, (t) => allStart(t, 100))
