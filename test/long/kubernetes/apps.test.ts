import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { startPodCluster } from '../../fixtures/kubernetes/pod-cluster.ts'
import { APP_PROGRAMS, appsOfManual } from '../../fixtures/sessions/apps.ts'

t.test("the manual's terminal runs in a pod, and outlives the node that manages it", async (t) => {
  const { terminal } = await appsOfManual()
  const there = {
    clusters: ['pods'],
    variables: [`PATH=${APP_PROGRAMS}/bin:/usr/bin:/bin`],
    fields: [{ name: 'word', type: 'text' }],
  }
  const { one, user } = await startPodCluster(t, {
    apps: {
      terminal: { ...terminal, ...there },
      other: { ...terminal, ...there, image: 'other:1' },
    },
  })
  t.match((await user.start('other', 'Failed')).reason, /You cannot use the image other:1/)
  const { url } = await user.start('terminal', 'Active', {
    node: one.name,
    fields: { word: '$(HOME)' },
  })
  const { page, signIn } = await openBrowser(t)
  await signIn(user)
  await page.goto(`${user.address}${url}?rendererType=dom`)
  await page.locator('.xterm-rows').getByText('$').first().waitFor()
  await one.kill()
  await page.keyboard.type('echo "$ATELIER_FIELD_WORD on $HOSTNAME"\n')
  await page.getByText(/\$\(HOME\) on atelier-/).waitFor()
})
