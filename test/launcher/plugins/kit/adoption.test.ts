import t from 'tap'
import { adoptedRecord } from '../../../../src/launcher/plugins/kit/batch/adoption.ts'
import { newJobId } from '../../../../src/launcher/plugins/kit/batch/job-id.ts'

const account = { name: 'ann', uid: 1500, gid: 1500, home: '/home/ann', shell: '/bin/sh' }

t.test('a job does not get the description of another submission', async (t) => {
  const own = ['session:a', 'epoch:2', 'key:a.2']
  const id = newJobId(account.uid, { user: account.name, tags: own })
  const adopted = (tags: readonly string[]) =>
    adoptedRecord({ id, folder: '/home/ann/job' }, account, {
      attempt: undefined,
      batchId: '7',
      hasBegun: true,
      host: '',
      isStopped: false,
      isKilled: false,
      exitCode: undefined,
      tasks: new Map(),
      cause: undefined,
      taskCauses: new Map(),
      cpuSeconds: undefined,
      peakMemoryBytes: undefined,
      description: JSON.stringify({ tags }),
    }).tags
  t.strictSame(adopted(own), own)
  t.strictSame(adopted(['session:a', 'epoch:1', 'key:a.1']), [])
  t.strictSame(adopted(['key:b.1', ...own]), [])
})
