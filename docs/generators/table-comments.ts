/** Says what a row of each table is, by subject. The schema file has the tables in this order. */
export const TABLE_COMMENTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'The cluster': {
    cluster:
      'The only row identifies the cluster that uses this database. A node with another key or protocol may not join.',
    nodes:
      'A row is a node with its address, health and lease. The node renews the lease every few seconds.',
    images: 'A row is a digest that the name of a container image stands for, or has stood for.',
    notices: 'A row is a message of an administrator to all users.',
    migrations: 'A row is a file of src/database/migrations/ that has been applied.',
  },
  'Users and sign-in': {
    users:
      'A row is a user name, and says which account and which person at the identity provider own it. It also holds the lock and settings of that user. All other tables refer to users by name, without foreign keys.',
    openid_users:
      "A row holds what the identity provider said about a user at the last sign-in, such as the user's groups.",
    assignments:
      'A row is a uid or gid that Atelier has given to a Linux account or group. Rows are never deleted, so no id is used twice.',
    api_tokens: 'A row is an API token of a user. Only the hash of the token is stored.',
    sign_in_links: 'A row is a one-time link that signs a user in. Only its hash is stored.',
    openid_sign_ins:
      'A row is a current sign-in by OpenID Connect, with what is needed to end it from either side.',
    saml_requests:
      'A row is a SAML request to which the identity provider has responded, so that no node accepts the response twice.',
    sign_outs:
      'A row ends one sign-in, or all sign-ins of a user before a time. It stays until their cookies have expired.',
    used_app_codes:
      'A row is a one-time code that has signed a browser in at the address of a web app, so that no node accepts it twice.',
    site: "The only row has the configuration and the local accounts of the first server, sealed with the key of the cluster's authority. Setup writes it.",
    sign_in_method:
      'The only row says whether users signed in at an identity provider when a node last started. Nodes notice a change of method by it.',
  },
  Sessions: {
    sessions:
      'A row is a session. `desired` is what its owner wants, and `state` is what its node has seen. Each start raises `epoch`, and `version` detects concurrent changes.',
    session_history:
      'A row is one run of a session that has ended or was lost. Triggers on sessions write it.',
    removed_sessions:
      'A row records that an ended session was removed. A missing session alone proves nothing, because a failover can lose rows.',
    role_work:
      'A session or job that has not ended, and a group of a role that its owner was in meanwhile.',
    runtimes:
      'A row is an archive of the programs with which the sessions of one build start. Nodes send it to hosts that lack these programs.',
  },
  Jobs: {
    jobs: 'A row is a Workbench job, from its submission until its retention ends. Its output is in files.',
    job_texts:
      'A row is the text of a script as it was submitted. Jobs with the same text share a row.',
    schedules:
      'A row is a schedule of a user: the job to submit, a cron expression, and the time of the next run.',
  },
  Publications: {
    publications:
      'A row is a document or an app at a lasting address, with its owner, its readers and the id of the version that they get.',
    publication_versions:
      'A row is a copy of what was published, with the list of its files. It has a number once it has gone live.',
    publication_parts:
      "A row has 128 KiB of a version's bytes, which are those of its files in the order of their list.",
    publication_visits:
      'A row says that a visit was counted within the last hour. Its key is a hash of the publication and the reader.',
  },
  'Webhooks and mail': {
    webhook_deliveries:
      'A row is the webhook call that reports the end of one job, with its attempts. A trigger on jobs queues it.',
    webhook_secrets:
      "A row holds the seed from which nodes derive, with the cluster key, the secret that signs a user's webhooks.",
    mail_deliveries:
      'A row is a mail to one recipient, with its attempts. Its id is a hash of the event, so all nodes together queue it once.',
  },
  'Credentials and secrets': {
    secrets:
      'A row is an encrypted value of a user or a group, which sessions and jobs get as a variable or a file.',
    kept_credentials:
      'A row holds the encrypted OAuth tokens or Kerberos ticket of one user for one service.',
    signing_keys:
      'A row is an encrypted private key with which Atelier signs tokens for other services.',
  },
  Teams: {
    teams: "A row is a team folder, with the progress of the last change of the folder's ACLs.",
    team_members: 'A row gives a user, or a group as `@name`, a role in a team.',
  },
  'Usage and audit': {
    usage:
      'A row holds the measured use of processors, memory and GPUs of one run of a session or job.',
    samples:
      'A row sums up the sessions, jobs and load of the whole cluster in one span of time. Old rows are merged into longer spans.',
    audit_log:
      'A row is an entry of the audit log. A keyed hash chains it to the previous entry, and triggers refuse changes.',
    audit_inbox:
      'A row is an audit entry of a trigger or a command, which lack the key of the chain. A node moves it to audit_log.',
  },
}
