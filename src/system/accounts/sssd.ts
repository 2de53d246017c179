import { readFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { systemCode } from '../../errors.ts'

const FILES = { nsswitch: '/etc/nsswitch.conf', socket: '/var/lib/sss/pipes/nss' }

/**
 * Returns why sssd cannot answer, for the administrator. Undefined if it runs, or if this server does not use it.
 *
 * getent(1) exits with 2 both for a deleted account and for a stopped sssd. But a stopped sssd leaves its socket behind,
 * which then refuses connections. If the socket is missing, sssd is only installed and has never run.
 */
export async function sssdOutage({ nsswitch, socket } = FILES): Promise<string | undefined> {
  const rules = await readFile(nsswitch, 'utf8').catch(() => '')
  if (!/^\s*(?:passwd|group)\s*:[^#\n]*\bsss\b/m.test(rules)) return undefined
  const code = await new Promise<string | undefined>((resolve) => {
    const connection = connect(socket, () => {
      connection.destroy()
      resolve(undefined)
    })
    connection.on('error', (error) => resolve(systemCode(error)))
  })
  if (code === undefined || code === 'ENOENT') return undefined
  return `sssd does not answer at ${socket} (${code}).`
}

/** What an administrator can do about `sssdOutage`. */
export const SSSD_CURE = `Run "systemctl start sssd". If this server does not use sssd, remove sss from ${FILES.nsswitch}.`
