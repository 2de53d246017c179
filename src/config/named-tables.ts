/** What users read about tables that exist once per name. */
interface NamedTable {
  /** The comment above the table in the example file. */
  readonly introduction: string
  /** The table's name in the example file. */
  readonly example: string
  /** Whether names may contain dots, which need quotes in TOML. */
  readonly dots?: true
  /** The message for an invalid name. */
  readonly badName: string
}

const LIMITS: NamedTable = {
  introduction:
    'Limits for all users ("*"), for a group of accounts ("@" and its name) or for one user. If several tables set the same key, the user\'s own table wins, then the last matching group in the file, then "*". Running sessions keep the limits they started with, except for the last two keys.',
  example: '*',
  dots: true,
  badName:
    'is not a valid name; it must be "*", "@" and the name of a group, or the name of a user',
}

const PROFILES: NamedTable = {
  introduction:
    'Resource profiles, one table each with a name of your choice. Users choose a profile when they start a session, and the first one is the default. Without profiles, a session gets the limits of its user.',
  example: 'large',
  badName:
    'is not a valid name; it must have up to 31 characters of a to z, 0 to 9 and -, and begin with a letter',
}

const CLUSTERS: NamedTable = {
  introduction:
    'Launcher clusters, one table each with a name of your choice. Each one is a place that runs sessions and jobs. Those without a choice run in launcher.default_cluster. The default is a single cluster, Local, of type "local".',
  example: 'Slurm',
  dots: true,
  badName:
    'is not a valid name for a Launcher cluster; it must have up to 63 letters, digits, ".", "_" and "-", and begin with a letter or a digit',
}

const COMMANDS: NamedTable = {
  introduction:
    'Commands that users may run as jobs in addition to their own files, one table each with a name of your choice.',
  example: 'nightly',
  badName:
    'is not a valid name for a command; it must have up to 31 characters of a to z, 0 to 9 and -, and begin with a letter',
}

const APPS: NamedTable = {
  introduction:
    'Apps and desktops that users start as sessions, one table each with a name of your choice. Running sessions keep the table they started with.',
  example: 'notes',
  badName:
    'is not a valid name for an app; it must have up to 31 characters of a to z, 0 to 9 and -, begin with a letter, and differ from the names of the built-in IDEs',
}

const ROLES: NamedTable = {
  introduction:
    'Roles, one table each with a name of your choice. A role gives the members of a group some rights of administrators over other users.',
  example: 'teachers',
  badName:
    'is not a valid name for a role; it must have up to 31 characters of a to z, 0 to 9 and -, and begin with a letter',
}

const CREDENTIALS: NamedTable = {
  ...PROFILES,
  introduction:
    'Credentials with which sessions and jobs reach other services as their user, one table each with a name of your choice.',
  example: 'lake',
}

/** Returns the texts for this table, which must be one that exists once per name. */
export function namedTable(table: string): NamedTable {
  if (table === 'limits') return LIMITS
  if (table === 'roles') return ROLES
  if (table === 'credentials') return CREDENTIALS
  if (table === 'apps') return APPS
  if (table === 'jobs.commands') return COMMANDS
  return table === 'launcher.clusters' ? CLUSTERS : PROFILES
}
