import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { readStat } from '../../../src/launcher/plugins/kit/processes.ts'
import {
  AccountProgram,
  programTrouble,
} from '../../../src/launcher/service/accounts/account-program.ts'
import { until } from '../../fixtures/until.ts'
import { shortDirectory, SILENT } from './fixtures/launcher-fixture.ts'

const FAILED = { code: 'ACCOUNT_REFUSED', message: /could not be created/ }

/** Returns a function that runs this script for a user, and the errors that it logs. */
function withScript(t: Test, script: string, limit?: number) {
  const program = join(shortDirectory(t), 'program')
  writeFileSync(program, `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const errors: string[] = []
  const error = (...[what]: unknown[]) => void errors.push(String((what as { err: Error }).err))
  const runner = new AccountProgram({
    path: () => program,
    log: { ...SILENT, error },
    ...(limit && { limit }),
  })
  const create = (user: string) =>
    runner.create({ user, method: 'proxied', groups: [], claims: {} })
  return { program, errors, create }
}

t.test('the program runs neither for unsafe names nor for existing accounts', async (t) => {
  const { program, create } = withScript(t, 'touch "$0.ran"; exit 1')
  for (const name of ['-o', '..', 'a/b', 'a b', '$(id)', 'a\n', '1000', 'é', 'a'.repeat(65)]) {
    await t.rejects(create(name), { code: 'ACCOUNT_REFUSED', message: /with the name/ }, name)
  }
  await create('daemon')
  t.notOk(existsSync(`${program}.ran`))
})

t.test('a program that other users can change does not run', async (t) => {
  const { program, errors, create } = withScript(t, 'exit 1')
  t.equal(await programTrouble(program), undefined)
  t.match(await programTrouble(`${program}-missing`), /ENOENT/)
  chmodSync(program, 0o757)
  await t.rejects(create('t-new'), FAILED)
  t.match(errors.join(), /Other users than root can change .*program/)
  chmodSync(program, 0o755)
  chmodSync(join(program, '..'), 0o777)
  t.match(await programTrouble(program), /Other users than root can change/)
})

t.test('a program that hangs ends together with its children', async (t) => {
  const child = await until(async () => {
    const { program, errors, create } = withScript(
      t,
      'sleep 1000 & echo $! > "$0.child"; wait',
      300,
    )
    await t.rejects(create('t-new'), FAILED)
    t.match(errors.join(), /did not end within/)
    // On a busy machine, the limit can end before the program has started its child.
    return existsSync(`${program}.child`) && Number(readFileSync(`${program}.child`, 'utf8'))
  })
  await until(() => ['Z', undefined].includes(readStat(child)?.state))
})

t.test('a program that creates no account has failed', async (t) => {
  const { errors, create } = withScript(t, 'exit 0', 300)
  await until(async () => {
    await t.rejects(create('t-new'), FAILED)
    return errors.join().includes('finds no such account')
  })
})
