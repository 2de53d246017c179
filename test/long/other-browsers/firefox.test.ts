import t from 'tap'
import { startFirefox } from './firefox.ts'
import { takeFirstSteps, visit } from './first-steps.ts'

/** More than the six connections that Firefox opens to a server with HTTP/1.1. */
const TABS = 8

const visited = await visit(t, startFirefox)
const { person, address, study, step } = visited
await takeFirstSteps(visited)

await step('many tabs with notifications leave connections free, and all get events', async (t) => {
  await person.driver.navigate(`${address}/settings`)
  await person.click('label', 'Notifications')
  await person.until(`JSON.parse(localStorage.getItem('atelier-settings')).notify`)
  const tabs: string[] = []
  for (let n = 0; n < TABS; n += 1) {
    tabs.push(await person.openTab(`${address}/jobs`))
    await person.waitFor('button', 'New job')
    // Records in the storage that all tabs share, because a look at a tab would make it visible.
    await person.value(`void (window.Notification = class extends Notification {
      constructor(title, options) { super(title, options); localStorage.setItem('told ${n}', title) }
    })`)
  }

  // The tab with the connection leaves Atelier's pages, as it does for an IDE. All others are hidden.
  await person.driver.navigate(`${address}/manual/`)
  const job = JSON.stringify({ script: `${study}/where.sh`, name: 'fit' })
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: job }
  const submit = `fetch('/api/v1/jobs', ${JSON.stringify(request)}).then(({ status }) => status)`
  t.equal(await person.value(submit), 201)
  for (let n = 0; n < TABS - 1; n += 1) {
    t.equal(await person.until(`localStorage.getItem('told ${n}')`), 'fit has finished')
  }
})
