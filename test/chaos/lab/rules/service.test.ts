import t from 'tap'
import { checkService } from './service.ts'

const SCRIPT = '/home/ada/job.sh'
const REFUSAL = `Finished 126 null "${SCRIPT} has changed while this job of a schedule waited."`

function findings({ editedAt = 5000, edited = SCRIPT, isScheduled = true, failure = REFUSAL }) {
  const job = { script: SCRIPT, isScheduled, parameter: '', variable: '', title: '', mails: 0 }
  return checkService([
    { type: 'program', at: 1000, began: 900, program: 'p', person: 'ada', job },
    { type: 'value', at: editedAt, began: editedAt - 50, key: edited, value: '2', isCertain: true },
    { type: 'job-ended', at: 9000, program: 'p', id: 'j', failure },
  ]).length
}

t.test('a job of a schedule may refuse a script that a user edited meanwhile', async (t) => {
  t.equal(findings({}), 0)
})

t.test('no other failure is excused by an edit', async (t) => {
  t.equal(findings({ editedAt: 500 }), 1, 'the edit came before the schedule')
  t.equal(findings({ edited: '/home/ada/job.py' }), 1, 'of another script')
  t.equal(findings({ isScheduled: false }), 1, 'the job has its submitted text')
  t.equal(findings({ failure: 'Finished 1 null ""' }), 1, 'the script failed')
})
