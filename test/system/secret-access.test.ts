import { chownSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { closedToNode, closeToOthers, letNodeRead } from '../../src/system/files/secret-access.ts'
import { needs } from '../fixtures/needs.ts'
import { actAsOrdinaryUser } from '../fixtures/ordinary-user.ts'

const asRoot = needs('accounts')

t.test('without root, the fix for a secret file is mode 600', async (t) => {
  actAsOrdinaryUser(t)
  const folder = mkdtempSync(join(tmpdir(), 'atelier-secret-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'key')
  writeFileSync(file, 'x')
  t.equal(closeToOthers(file, 'atelier'), `chmod 600 ${file}`)
  t.equal(
    closeToOthers(`${file}.new`, 'atelier'),
    `chmod 600 ${file}.new`,
    'the file does not exist yet',
  )
})

t.test("the fix for root's secrets lets only the node's account read them", asRoot, async (t) => {
  const file = join(t.testdir({ key: 'x' }), 'key')
  const mend = `chgrp atelier ${file}; chmod 640 ${file}`
  t.equal(closeToOthers(file, 'atelier'), mend)
  t.equal(letNodeRead(file, 'atelier'), mend)
  t.equal(closeToOthers(`${file}.new`, 'atelier'), mend.replaceAll(file, `${file}.new`))
  chownSync(file, 12_345, 12_345)
  t.equal(closeToOthers(file, 'atelier'), `chmod 600 ${file}`, "another owner's file stays private")
  t.equal(letNodeRead(file, 'atelier'), `chown root ${file}; ${mend}`)
})

t.test('only an existing file without read access gets the commands that open it', async (t) => {
  const file = join(t.testdir({ key: 'x' }), 'key')
  const closed = (code: string, path: string) =>
    closedToNode(Object.assign(new Error('raw'), { code, path }), 'atelier')?.message
  t.match(closed('EACCES', file), `The node cannot read ${file}. To fix this, run as root: `)
  t.equal(closed('EACCES', `${file}.new`), undefined, 'the file does not exist')
  t.equal(closed('ENOENT', file), undefined)
  t.equal(closedToNode(new Error('another'), 'atelier'), undefined)
})
