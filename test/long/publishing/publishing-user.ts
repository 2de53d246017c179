import { symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { TestCli } from '../../fixtures/cli.ts'

/** Starts an Atelier, and gives its user a browser, the command line, and a project whose `.venv` has the frameworks. */
export async function startPublishing(t: Test, settings: readonly string[] = []) {
  const project = await dataDirectory(t)
  await execa(join(TEST_CACHE, 'published/bin/python3'), [
    '-m',
    'venv',
    '--without-pip',
    '--system-site-packages',
    join(project, '.venv'),
  ])
  // Voilà looks for its templates there.
  await symlink(join(TEST_CACHE, 'published/share'), join(project, '.venv/share'))
  const atelier = await startTestAtelier(t, settings)
  const user = await signIn(atelier.signInLink)
  const { body: me } = await user.request<{ user: string }>('GET', '/api/v1/me')
  await execa('chown', ['-R', me.user, project])
  const browser = await openBrowser(t)
  await browser.signIn(user)
  // Some pages load fonts and scripts from other hosts. They work without them.
  await browser.context.route(
    ({ hostname }) => !/(?:^|\.)localhost$|^127\.0\.0\.1$/.test(hostname),
    (route) => route.abort(),
  )
  const cli = new TestCli({ directory: atelier.directory })
  /** Runs `atelier publish`, and returns the address that it prints. */
  const publish = async (path: string, ...options: readonly string[]) => {
    const { code, stdout, stderr } = await cli.run('publish', join(project, path), ...options)
    if (code !== 0) throw new Error(stderr)
    return stdout.trim()
  }
  return { ...browser, project, atelier, user, cli, publish }
}
