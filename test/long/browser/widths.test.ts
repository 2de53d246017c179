import t from 'tap'
import { overflowOf } from '../../fixtures/clients/axe.ts'
import { has } from '../../browser/admin-scenes.ts'
import { someNotices } from '../../browser/dashboard-scenes.ts'
import { nodeSessions, someNodes } from '../../browser/node-scenes.ts'
import { mockResponses } from '../../browser/scenes.ts'
import { sharedBrowser } from '../../browser/shared-browser.ts'
import { mockUsers } from '../../browser/user-scenes.ts'

t.test('no page scrolls horizontally at any width', async (t) => {
  const { context, address, screenshot } = await sharedBrowser(t)

  await t.test('the administrator pages', async (t) => {
    const page = await context.newPage()
    await mockResponses(page, has({ notices: someNotices() }))
    await mockUsers(page)
    for (const path of [
      '/admin',
      '/admin/history',
      '/admin/notices',
      '/admin/users',
      '/admin/usage',
      '/history',
    ]) {
      await page.goto(address + path)
      await page.getByRole('table').first().waitFor()
      // 640 px corresponds to a typical screen at 200 % zoom.
      for (const width of [1600, 1100, 993, 992, 640, 400, 320]) {
        await page.setViewportSize({ width, height: 800 })
        t.equal(await overflowOf(page), 0, `${path} at ${width} px`)
        if (width === 640) await screenshot(page, `dashboard${path.replaceAll('/', '-')}-640`)
      }
    }
    await page.close()
  })

  await t.test('the cluster page', async (t) => {
    const page = await context.newPage()
    await mockResponses(page, { nodes: someNodes(), nodeSessions: nodeSessions() })
    await page.goto(`${address}/cluster`)
    await page.getByRole('button', { name: '12 sessions of node-1' }).click()
    await page.getByRole('table', { name: 'Sessions of node-1' }).waitFor()
    for (const width of [1600, 1281, 1280, 1100, 1000, 993, 992, 640, 400, 320]) {
      await page.setViewportSize({ width, height: 800 })
      t.equal(await overflowOf(page), 0, `${width} px`)
      if (width === 993 || width === 640) await screenshot(page, `cluster-${width}`)
    }
    await page.close()
  })
})
