import { equal, ok } from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Feature } from './feature.ts'
import { STUDENTS } from './plan.ts'

export const SITE_FEATURES: readonly Feature[] = [
  {
    name: 'projects',
    size: 20,
    unit: 'repositories',
    plainTool: 'find',
    targets: { API: 3 },
    async prepare(site, inputs, size) {
      const folders = Array.from({ length: size }, () =>
        join(inputs.word().slice(0, 1), inputs.word()),
      )
      let user = await site.newUser()
      return {
        // A node keeps a user's projects for a minute.
        async reset() {
          user = await site.newUser()
          for (const folder of folders) {
            for (const below of ['.git', 'data', 'src'])
              mkdirSync(join(user.home, folder, below), { recursive: true })
            writeFileSync(join(user.home, folder, '.git/HEAD'), 'ref: refs/heads/main\n')
            inputs.write(join(user.home, folder, 'data'), inputs.names(20, { isFlat: true }))
          }
          await user.own()
        },
        plain: {
          run: () =>
            user.run(
              'find',
              '.',
              '-maxdepth',
              '4',
              '-name',
              '.git',
              '-prune',
              '-o',
              '-name',
              '*.Rproj',
            ),
        },
        API: {
          run: async () =>
            ok((await user.call<{ items: unknown[] }>('GET', '/projects')).items.length > 0),
        },
      }
    },
  },
  {
    name: 'audit-search',
    size: 20_000,
    unit: 'entries',
    plainTool: 'a search of all rows in Postgres',
    async prepare({ database, administrator }, inputs, size) {
      await database.query(
        `insert into atelier.audit_log (number, id, at, stored_at, action, user_name, actor, details, key, previous, hash)
         select (select max(number) from atelier.audit_log) + n, gen_random_uuid(), now(), now(), 'file.uploaded', 'u' || n % 500, 'u' || n % 500,
           jsonb_build_object('path', '/home/' || $1 || n), '', '', ''
         from generate_series(1, $2::int - (select count(*)::int from atelier.audit_log)) as n`,
        [inputs.word(), size],
      )
      await database.query('analyze atelier.audit_log')
      const text = `no-${inputs.word()}`
      const search = async (cursor: string): Promise<void> => {
        const path = `/audit?search=${text}${cursor}`
        const { next } = await administrator.call<{ next: string | null }>('GET', path)
        if (next !== null) await search(`&cursor=${next}`)
      }
      return {
        plain: {
          run: () =>
            database.query('select from atelier.audit_log where details::text ilike $1', [
              `%${text}%`,
            ]),
        },
        API: { run: () => search('') },
      }
    },
  },
  ...(['user-list', 'user-filter'] as const).map((name): Feature => ({
    name,
    size: 500,
    unit: 'users',
    plainTool: 'getent passwd and group',
    async prepare({ database, administrator }, _inputs, size) {
      await database.query(`delete from atelier.users where signed_in_by = 'pam'`)
      await database.query(
        `insert into atelier.users (user_name, signed_in_at, signed_in_by) select unnest($1::text[]), now(), 'pam' on conflict do nothing`,
        [STUDENTS.slice(0, size)],
      )
      const plain = {
        run: () => administrator.shell('getent passwd >/dev/null; getent group >/dev/null'),
      }
      if (name === 'user-filter') {
        const members = () => administrator.call<{ items: unknown[] }>('GET', '/users?group=root')
        return { plain, API: { run: async () => equal((await members()).items.length, 1) } }
      }
      return {
        plain,
        command: { run: async () => ok((await administrator.command('user', 'list')) > size * 20) },
        page: {
          run: async () =>
            (await administrator.open('/admin/users'))
              .getByText(/^student-/)
              .first()
              .waitFor(),
        },
      }
    },
  })),
]
