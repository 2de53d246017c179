import { describeError, findWriteRefusal } from '../../../database/database-errors.ts'
import { tryToWrite } from '../../../database/try-out.ts'
import { failed, ok, type Check } from '../check.ts'

/** Creates a table in a transaction that is rolled back. */
export const rights: Check = {
  name: 'database-rights',
  area: 'database',
  looksAt: 'whether Atelier can create and write its tables',
  async run({ database }) {
    const db = await database()
    const [who] = await db.query<{ role: string; name: string; strange: number }>(
      `select current_user as role, current_database() as name,
         (select count(*)::int from pg_class where relnamespace = to_regnamespace('atelier')
            and relkind in ('r', 'p') and not pg_has_role(relowner, 'usage')) as strange`,
    )
    const { role = '', name = '', strange = 0 } = who ?? {}
    if (strange > 0) {
      return failed(
        `${strange} tables of Atelier do not belong to the role ${role}, so an upgrade cannot change them.`,
        `As a superuser, in the database ${name}: reassign owned by OLD_ROLE to ${role}`,
      )
    }
    try {
      await tryToWrite(db)
      return ok(`The role ${role} can create and write tables in ${name}.`)
    } catch (error) {
      const cause = error instanceof Error && error.cause !== undefined ? error.cause : error
      const refusal = findWriteRefusal(cause)
      if (refusal === 'disk-full') {
        return failed(
          `The disk of the database ${name} is full.`,
          'Free some space on the server of Postgres.',
        )
      }
      if (refusal === 'read-only') {
        return failed(
          `The database ${name} is read-only.`,
          'Point database.url to the primary server, and set default_transaction_read_only to off there.',
        )
      }
      return failed(
        `The role ${role} cannot write to the database ${name} (${describeError(cause)}).`,
        `As a superuser: alter database ${name} owner to ${role}`,
      )
    }
  },
}
