import { isFinalStatus } from '../../service/job.ts'
import { PLUGIN_ERROR } from '../../service/plugin-error.ts'
import type { Check } from '../check.ts'
import { errorIn, expectError } from '../message.ts'
import { wholeOutput } from '../streams.ts'
import { expect } from '../verdict.ts'

export const submitChecks: readonly Check[] = [
  {
    name: 'submit',
    behaviour: 'responds to a submission with the new job',
    says: 'Response 2 has one job with its id, its status and the submitted fields.',
    async run({ bench, jobs }) {
      const tags = [bench.mark, 'two words']
      const job = await jobs.submit('exit 0', { name: 'a check’s “name”', tags })
      expect(job.name === 'a check’s “name”', `The name of the job has changed to ${job.name}.`)
      expect(
        job.user === bench.user,
        `The user of the job is ${job.user} instead of ${bench.user}.`,
      )
      expect(
        tags.every((tag) => job.tags?.includes(tag)),
        'The response does not contain all tags of the job.',
      )
      expect(job.submissionTime !== undefined, 'The response does not contain the submission time.')
    },
  },
  {
    name: 'submit-ids',
    behaviour: 'gives each job a unique id',
    says: 'An id is never used again.',
    async run({ jobs }) {
      const { id } = await jobs.submit('exit 0')
      const other = await jobs.submit('exit 0')
      expect(id !== other.id, `Two jobs have the id ${id}.`)
    },
  },
  {
    name: 'submit-no-user',
    behaviour: 'refuses a job without a user',
    says: 'If neither the job nor the request has a user, the response is error 2.',
    async run({ plugin, jobs }) {
      const everybody = { username: '*', requestUsername: '*' }
      const question = { ...jobs.submission('exit 0', { user: '' }), ...everybody }
      const answer = await plugin.request(question, 'a submission without a user')
      if (errorIn(answer) === undefined) jobs.accepted(answer)
      expectError(answer, [PLUGIN_ERROR.invalidRequest], 'a submission without a user')
    },
  },
  {
    name: 'submit-own-user',
    behaviour: 'runs a job without a user as the requesting user',
    says: 'If the job has no user, it belongs to `username`.',
    async run({ bench, jobs }) {
      const job = await jobs.submit('exit 0', { user: '' })
      expect(
        job.user === bench.user,
        `The user of the job is ${job.user} instead of ${bench.user}.`,
      )
    },
  },
  {
    name: 'submit-profile',
    behaviour: 'uses the profile “custom” for a job without a profile',
    says: 'A missing resource profile becomes `custom`, which allows custom limits.',
    async run({ jobs }) {
      const { resourceProfile } = await jobs.submit('exit 0')
      expect(
        resourceProfile === 'custom',
        `The profile is ${resourceProfile ?? 'missing'} instead of custom.`,
      )
    },
  },
  {
    name: 'submit-command',
    behaviour: 'runs a command with a shell',
    says: 'A job has either an `exe` or a `command`, which a shell runs. Both get the `args`.',
    async run({ plugin, jobs }) {
      const command = 'for word in one two; do echo "$word"; done'
      const { id } = await jobs.submit('', { exe: '', args: [], command })
      const output = await wholeOutput({ plugin, jobs }, id, 0)
      expect(output === 'one\ntwo\n', `The output of the command is ${JSON.stringify(output)}.`)
      const echo = await jobs.submit('', { exe: '', command: 'echo', args: ['a  $b'] })
      const echoed = await wholeOutput({ plugin, jobs }, echo.id, 0)
      expect(
        echoed === 'a  $b\n',
        `The command echo with \`args\` prints ${JSON.stringify(echoed)}.`,
      )
    },
  },
  {
    name: 'submit-arguments',
    behaviour: 'passes arguments and environment unchanged',
    says: 'The program gets `args` and `environment` unchanged, without a shell in between.',
    async run({ plugin, jobs }) {
      const value = 'it’s "$HOME" `id` \\ *\nsecond  line'
      const script = 'printf "%s|" "$@" "$CHECK_VALUE"'
      const { id } = await jobs.submit('', {
        args: ['-c', script, 'name', value, ''],
        environment: [{ name: 'CHECK_VALUE', value }],
      })
      const output = await wholeOutput({ plugin, jobs }, id, 0)
      expect(output === `${value}||${value}|`, `The job received ${JSON.stringify(output)}.`)
    },
  },
  {
    name: 'submit-directory',
    behaviour: 'runs the job in its working directory, as its user',
    says: 'The job starts in `workingDirectory`, with the account `user`.',
    async run({ bench, plugin, jobs }) {
      const { id } = await jobs.submit('pwd; id -un', { workingDirectory: '/usr' })
      const output = await wholeOutput({ plugin, jobs }, id, 0)
      expect(
        output === `/usr\n${bench.user}\n`,
        `The directory and user of the job are ${JSON.stringify(output)}.`,
      )
    },
  },
  {
    name: 'submit-stdin',
    behaviour: 'passes standard input to the job',
    says: 'The program reads `stdin`, followed by the end of the file.',
    async run({ plugin, jobs }) {
      const stdin = 'first\nsecond ä'
      const { id } = await jobs.submit('exec cat', { stdin })
      const output = await wholeOutput({ plugin, jobs }, id, 0)
      expect(output === stdin, `The job read ${JSON.stringify(output)}.`)
    },
  },
  {
    name: 'submit-no-program',
    behaviour: 'reports a program that cannot run',
    says: 'The plugin refuses the submission, or the job becomes Failed, or Finished with an exit code other than 0.',
    async run({ plugin, jobs }) {
      const question = jobs.submission('', { exe: '/nonexistent/program', args: [] })
      const answer = await plugin.request(question, 'the submission of a missing program')
      if (errorIn(answer) !== undefined) return
      const { status, exitCode } = await jobs.final(jobs.accepted(answer).id)
      const isReported = status === 'Failed' || (status === 'Finished' && exitCode !== 0)
      expect(isReported, `The job with a missing program is ${status} with exit code ${exitCode}.`)
    },
  },
  {
    name: 'exit-code',
    behaviour: 'reports the exit code of a job',
    says: 'A job that exits is Finished, with any exit code. The exit code is always reported, even if it is 0.',
    async run({ jobs }) {
      for (const code of [0, 7]) {
        const { status, exitCode } = await jobs.ended(`exit ${code}`)
        const became = `${status} with exit code ${exitCode ?? 'missing'}`
        const isRight = status === 'Finished' && exitCode === code
        expect(isRight, `A job that exited with code ${code} is ${became}.`)
      }
    },
  },
  {
    name: 'final',
    behaviour: 'never changes a final status',
    says: 'Finished, Failed, Killed and Canceled are final.',
    async run({ jobs }) {
      const { id, status } = await jobs.ended('exit 3')
      expect(isFinalStatus(status), 'The status of an ended job is not final.')
      for (const operation of ['stop', 'kill', 'cancel', 'suspend', 'resume'] as const) {
        await jobs.tryControl(id, operation)
        const after = await jobs.get(id)
        expect(after.status === status, `After ${operation}, a ${status} job is ${after.status}.`)
        expect(
          after.exitCode === 3,
          `After ${operation}, the exit code is ${after.exitCode} instead of 3.`,
        )
      }
    },
  },
]
