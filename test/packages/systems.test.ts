import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { serviceText } from '../../src/system/pam/service-text.ts'
import { ROOT } from '../docs/fixtures/pages.ts'

const withoutComments = (text: string) => text.replaceAll(/^#.*\n/gm, '')

t.test(
  'each package has the PAM rules that "atelier pam install" writes on its system',
  async (t) => {
    const rules = (format: string) =>
      withoutComments(readFileSync(join(ROOT, 'packaging', format, 'pam'), 'utf8'))
    t.equal(rules('deb'), withoutComments(serviceText('common')))
    t.equal(rules('rpm'), withoutComments(serviceText('password-auth')))
  },
)

t.test(
  'nginx gets "http2 on" from version 1.25.1 on, and otherwise the form that all accept',
  async (t) => {
    const bin = t.testdir()
    const linesFor = (says: string) => {
      writeFileSync(join(bin, 'nginx'), `#!/bin/sh\necho '${says}' >&2\n`, { mode: 0o755 })
      const env = { PATH: `${bin}:/usr/bin:/bin` }
      return withoutComments(
        execFileSync('sh', [join(ROOT, 'nginx/listen.sh')], { env, encoding: 'utf8' }),
      )
    }
    const older = 'listen 443 ssl http2;\nlisten [::]:443 ssl http2;\n'
    const newer = 'listen 443 ssl;\nlisten [::]:443 ssl;\nhttp2 on;\n'
    for (const version of ['1.9.5', '1.20.1', '1.25.0'])
      t.equal(linesFor(`nginx version: nginx/${version}`), older)
    for (const version of ['1.25.1', '1.26.3 (Ubuntu)'])
      t.equal(linesFor(`nginx version: nginx/${version}`), newer)
    t.equal(linesFor('nginx: not found'), older)
  },
)
