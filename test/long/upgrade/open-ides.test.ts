import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { openTerminal } from '../../browser/vscode-terminal.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { untilOwnResponses } from '../../fixtures/releases/own-answers.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'

t.test('RStudio and VS Code keep computing in their open tabs through an upgrade', async (t) => {
  const { program } = LAST_RELEASE
  const cluster = await startTestCluster(t, { nodes: 1, inheriting: true, program })
  const [node] = cluster.nodes as [TestNode]
  const user = await cluster.signIn(node)
  const { context, page, signIn } = await openBrowser(t)
  await signIn(user)
  const [ofR, ofCode] = [await user.start('rstudio'), await user.start('vscode')]
  const rstudio = await RStudioPage.open(page, user, ofR)
  const pid = await rstudio.value('x <- 42; Sys.getpid()')
  const go = join(await dataDirectory(t), 'go')
  await rstudio.enter(`while (!file.exists('${go}')) Sys.sleep(0.1); x <- x + 1`)
  const code = await context.newPage()
  await code.goto(user.address + ofCode.url)
  const terminal = await openTerminal(code)
  const type = async (line: string) => {
    await code.locator('.terminal-wrapper.active textarea.xterm-helper-textarea').focus()
    await code.keyboard.type(`${line}\n`)
  }
  await type(`x=6; echo set-$x; until [ -e ${go} ]; do sleep 0.1; done; x=7`)
  await terminal.getByText('set-6').waitFor()

  await node.change(BUILT_PROGRAM)
  await untilOwnResponses(user)

  // Both loops still run, and end only now.
  await writeFile(go, '')
  t.strictSame([await rstudio.value('x'), await rstudio.value('Sys.getpid()')], ['43', pid])
  await type('echo is-$((x * 6))')
  await terminal.getByText('is-42').waitFor()

  await code.reload()
  t.equal(await (await RStudioPage.open(page, user, ofR)).value('x'), '43', 'after a reload')
  await until(async () => (await (await openTerminal(code)).innerText()).includes('is-42'))
})
