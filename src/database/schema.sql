-- The schema after all migrations, for reading. Atelier builds its database from migrations/, and never runs this file.
-- "npm run docs" generates it. The comments on tables are in docs/generators/table-comments.ts.

CREATE SCHEMA atelier;

-- The functions below are sorted by name, so one may call a later one.
SET check_function_bodies = off;

--
-- The cluster
--

-- The only row identifies the cluster that uses this database.
-- A node with another key or protocol may not join.
CREATE TABLE atelier.cluster (
  the_only boolean NOT NULL DEFAULT true,
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  key_fingerprint text NOT NULL,
  protocol integer NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (the_only),
  CHECK (the_only)
);

-- A row is a node with its address, health and lease.
-- The node renews the lease every few seconds.
CREATE TABLE atelier.nodes (
  name text NOT NULL,
  installation text NOT NULL,
  boot_id text NOT NULL,
  url text NOT NULL,
  gossip_address text,
  version text NOT NULL,
  epoch integer NOT NULL DEFAULT 1,
  draining boolean NOT NULL DEFAULT false,
  joined_at timestamptz NOT NULL DEFAULT now(),
  started_at timestamptz NOT NULL DEFAULT now(),
  renewed_at timestamptz NOT NULL DEFAULT now(),
  lease_until timestamptz NOT NULL,
  left_at timestamptz,
  lost_at timestamptz,
  database_ms real,
  listening boolean,
  clock_ahead_ms double precision,
  checked_in text,
  processors integer,
  memory_bytes bigint,
  gpus jsonb,
  deadline timestamptz,
  deadline_reason text,
  maintained_from timestamptz,
  maintained_until timestamptz,
  start_problem text,
  failed_run text,
  demoted_at timestamptz,
  available_memory_bytes bigint,
  dead_at timestamptz,
  fence_tried_at timestamptz,
  fence_problem text,
  server_boot text,
  refused_installations jsonb NOT NULL DEFAULT '{}'::jsonb,
  secrets_boot_id text,
  protocol_level integer,
  protocol_boot_id text,
  images jsonb,
  retiring_since timestamptz,
  retired_at timestamptz,
  drain_version integer NOT NULL DEFAULT 0,
  PRIMARY KEY (name)
);

-- A row is a digest that the name of a container image stands for, or has stood for.
CREATE TABLE atelier.images (
  name text NOT NULL,
  digest text NOT NULL,
  source text NOT NULL,
  requested_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  PRIMARY KEY (name, digest)
);

-- A row is a message of an administrator to all users.
CREATE TABLE atelier.notices (
  id text NOT NULL,
  text text NOT NULL,
  severity text NOT NULL,
  begins_at timestamptz NOT NULL DEFAULT now(),
  ends_at timestamptz,
  dismissible boolean NOT NULL DEFAULT true,
  created_by text NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  version integer NOT NULL DEFAULT 1,
  PRIMARY KEY (id),
  CHECK (severity = ANY (ARRAY['info'::text, 'warning'::text, 'critical'::text]))
);

-- A row is a file of src/database/migrations/ that has been applied.
CREATE TABLE atelier.migrations (
  id serial,
  name character varying(255) NOT NULL,
  run_on timestamp without time zone NOT NULL,
  PRIMARY KEY (id)
);

--
-- Users and sign-in
--

-- A row is a user name, and says which account and which person at the identity provider own it.
-- It also holds the lock and settings of that user.
-- All other tables refer to users by name, without foreign keys.
CREATE TABLE atelier.users (
  user_name text NOT NULL,
  uid bigint,
  is_inherited boolean NOT NULL DEFAULT false,
  signed_in_at timestamptz,
  signed_in_by text,
  locked_at timestamptz,
  locked_by text,
  lock_reason text,
  issuer text,
  subject text,
  confirmed_at timestamptz,
  denied_at timestamptz,
  refresh_token text,
  refresh_sign_in text,
  refresh_ends_at timestamptz,
  renewal_tried_at timestamptz,
  version integer NOT NULL DEFAULT 1,
  ended_lock timestamptz,
  revoked_at timestamptz,
  is_rebound boolean NOT NULL DEFAULT false,
  alias text,
  unchecked_since timestamptz,
  is_renewing boolean NOT NULL DEFAULT false,
  accepted_terms text,
  doubted_at timestamptz,
  is_logged_out boolean NOT NULL DEFAULT false,
  erased_at timestamptz,
  public_id uuid NOT NULL DEFAULT gen_random_uuid(),
  disk jsonb,
  disk_read_at timestamptz,
  muted_mail text[] NOT NULL DEFAULT '{}'::text[],
  erasing_until timestamptz,
  former_used_at timestamptz,
  confirmation_grace_until timestamptz,
  PRIMARY KEY (user_name)
);
CREATE INDEX users_by_subject ON atelier.users USING btree (subject);
CREATE INDEX users_to_renew ON atelier.users USING btree (renewal_tried_at) WHERE refresh_token IS NOT NULL;

-- A row holds what the identity provider said about a user at the last sign-in, such as the user's groups.
CREATE TABLE atelier.openid_users (
  user_name text NOT NULL,
  groups text[] NOT NULL,
  uid bigint,
  gid bigint,
  home text,
  written_at timestamptz NOT NULL DEFAULT now(),
  email text,
  real_name text,
  PRIMARY KEY (user_name)
);
CREATE INDEX openid_users_written ON atelier.openid_users USING btree (written_at);

-- A row is a uid or gid that Atelier has given to a Linux account or group.
-- Rows are never deleted, so no id is used twice.
CREATE TABLE atelier.assignments (
  id integer NOT NULL,
  user_name text,
  group_name text,
  home text,
  person text,
  PRIMARY KEY (id),
  CHECK (user_name IS NULL OR group_name IS NULL),
  UNIQUE (group_name),
  UNIQUE (user_name)
);

-- A row is an API token of a user.
-- Only the hash of the token is stored.
CREATE TABLE atelier.api_tokens (
  id text NOT NULL,
  user_name text NOT NULL,
  name text NOT NULL,
  scopes text[] NOT NULL,
  token_hash bytea NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  expires_at timestamptz,
  last_used_at timestamptz,
  PRIMARY KEY (id),
  CHECK (cardinality(scopes) > 0 AND scopes <@ ARRAY['read'::text, 'sessions'::text, 'jobs'::text, 'files'::text, 'ssh'::text, 'admin'::text]),
  UNIQUE (token_hash)
);
CREATE INDEX api_tokens_of_user ON atelier.api_tokens USING btree (user_name);

-- A row is a one-time link that signs a user in.
-- Only its hash is stored.
CREATE TABLE atelier.sign_in_links (
  token_hash bytea NOT NULL,
  user_name text NOT NULL,
  expires_at timestamptz NOT NULL,
  used_at timestamptz,
  PRIMARY KEY (token_hash)
);

-- A row is a current sign-in by OpenID Connect, with what is needed to end it from either side.
CREATE TABLE atelier.openid_sign_ins (
  id text NOT NULL,
  user_name text NOT NULL,
  sid text,
  id_token text NOT NULL,
  ends_at timestamptz NOT NULL,
  PRIMARY KEY (id)
);
CREATE INDEX openid_sign_ins_by_sid ON atelier.openid_sign_ins USING btree (sid);
CREATE INDEX openid_sign_ins_ending ON atelier.openid_sign_ins USING btree (ends_at);

-- A row is a SAML request to which the identity provider has responded, so that no node accepts the response twice.
CREATE TABLE atelier.saml_requests (
  id text NOT NULL,
  expires_at timestamptz NOT NULL,
  PRIMARY KEY (id)
);
CREATE INDEX saml_requests_expiry ON atelier.saml_requests USING btree (expires_at);

-- A row ends one sign-in, or all sign-ins of a user before a time.
-- It stays until their cookies have expired.
CREATE TABLE atelier.sign_outs (
  id text NOT NULL,
  user_name text NOT NULL,
  before timestamptz,
  expires_at timestamptz NOT NULL,
  written_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id)
);
CREATE INDEX sign_outs_written ON atelier.sign_outs USING btree (written_at);

-- A row is a one-time code that has signed a browser in at the address of a web app, so that no node accepts it twice.
CREATE TABLE atelier.used_app_codes (
  nonce text NOT NULL,
  until timestamptz NOT NULL,
  PRIMARY KEY (nonce)
);

-- The only row has the configuration and the local accounts of the first server, sealed with the key of the cluster's authority.
-- Setup writes it.
CREATE TABLE atelier.site (
  is_only boolean NOT NULL DEFAULT true,
  sealed text NOT NULL,
  PRIMARY KEY (is_only),
  CHECK (is_only)
);

-- The only row says whether users signed in at an identity provider when a node last started.
-- Nodes notice a change of method by it.
CREATE TABLE atelier.sign_in_method (
  is_only_row boolean NOT NULL DEFAULT true,
  has_provider boolean NOT NULL,
  PRIMARY KEY (is_only_row),
  CHECK (is_only_row)
);

--
-- Sessions
--

-- A row is a session.
-- `desired` is what its owner wants, and `state` is what its node has seen.
-- Each start raises `epoch`, and `version` detects concurrent changes.
CREATE TABLE atelier.sessions (
  id text NOT NULL,
  user_name text NOT NULL,
  name text,
  ide text NOT NULL,
  desired text NOT NULL DEFAULT 'running'::text,
  state text NOT NULL DEFAULT 'Starting'::text,
  reason text,
  log_tail text,
  node text NOT NULL,
  epoch integer NOT NULL DEFAULT 1,
  version integer NOT NULL DEFAULT 1,
  job_id text,
  location jsonb,
  created_at timestamptz NOT NULL DEFAULT now(),
  state_at timestamptz NOT NULL DEFAULT now(),
  last_used_at timestamptz NOT NULL DEFAULT now(),
  python text,
  r text,
  idempotency_key text,
  idempotency_fingerprint text,
  keep_until timestamptz,
  last_busy_at timestamptz,
  stop_reason text,
  profile text,
  limits jsonb,
  begun_at timestamptz,
  active_at timestamptz,
  folder text,
  cluster text,
  options jsonb,
  shared_apps jsonb,
  coded_reason jsonb,
  coded_stop_reason jsonb,
  programs jsonb,
  cluster_job_id text,
  site_app jsonb,
  resumed_epoch integer,
  billed_groups text[],
  movable_epoch integer,
  failed_start jsonb,
  server_failures integer NOT NULL DEFAULT 0,
  active_cause jsonb,
  PRIMARY KEY (id),
  CHECK (desired = ANY (ARRAY['running'::text, 'stopped'::text, 'killed'::text])),
  CHECK (ide = ANY (ARRAY['jupyterlab'::text, 'jupyter-notebook'::text, 'vscode'::text, 'rstudio'::text])),
  CHECK ((location ->> 'kind'::text) = ANY (ARRAY['socket'::text, 'address'::text])),
  CHECK (state = ANY (ARRAY['Starting'::text, 'Active'::text, 'Idle'::text, 'Lost'::text, 'Stopping'::text, 'Stopped'::text, 'Failed'::text]))
);
CREATE UNIQUE INDEX sessions_by_idempotency_key ON atelier.sessions USING btree (user_name, idempotency_key) WHERE idempotency_key IS NOT NULL;
CREATE INDEX sessions_living_on_node ON atelier.sessions USING btree (node) WHERE state <> ALL (ARRAY['Stopped'::text, 'Failed'::text]);
CREATE INDEX sessions_of_user ON atelier.sessions USING btree (user_name);

-- A row is one run of a session that has ended or was lost.
-- Triggers on sessions write it.
CREATE TABLE atelier.session_history (
  id text NOT NULL,
  session text NOT NULL,
  epoch integer NOT NULL,
  user_name text NOT NULL,
  name text,
  ide text NOT NULL,
  node text NOT NULL,
  profile text,
  created_at timestamptz NOT NULL,
  active_at timestamptz,
  ended_at timestamptz NOT NULL,
  state text NOT NULL,
  reason text,
  cpu_seconds double precision,
  peak_memory_bytes bigint,
  gpus integer,
  billed_groups text[],
  billed_to text,
  PRIMARY KEY (id),
  CHECK (state = ANY (ARRAY['Stopped'::text, 'Failed'::text, 'Lost'::text]))
);
CREATE INDEX session_history_latest ON atelier.session_history USING btree (ended_at DESC, id DESC);
CREATE INDEX session_history_of_user ON atelier.session_history USING btree (user_name, ended_at DESC, id DESC);
CREATE INDEX session_history_unbilled ON atelier.session_history USING btree (user_name) WHERE billed_groups IS NULL;

-- A row records that an ended session was removed.
-- A missing session alone proves nothing, because a failover can lose rows.
CREATE TABLE atelier.removed_sessions (
  id text NOT NULL,
  epoch integer NOT NULL,
  removed_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id)
);
CREATE INDEX removed_sessions_by_age ON atelier.removed_sessions USING btree (removed_at);

-- A session or job that has not ended, and a group of a role that its owner was in meanwhile.
CREATE TABLE atelier.role_work (
  id text NOT NULL,
  group_name text NOT NULL,
  PRIMARY KEY (id, group_name)
);

-- A row is an archive of the programs with which the sessions of one build start.
-- Nodes send it to hosts that lack these programs.
CREATE TABLE atelier.runtimes (
  id text NOT NULL,
  archive bytea NOT NULL,
  used_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id)
);

--
-- Jobs
--

-- A row is a Workbench job, from its submission until its retention ends.
-- Its output is in files.
CREATE TABLE atelier.jobs (
  id text NOT NULL,
  user_name text NOT NULL,
  name text NOT NULL,
  kind text NOT NULL,
  script text,
  command text,
  args jsonb NOT NULL DEFAULT '[]'::jsonb,
  environment jsonb NOT NULL DEFAULT '{}'::jsonb,
  working_directory text,
  python text,
  r text,
  cluster text,
  profile text,
  limits jsonb,
  webhook text,
  schedule text,
  tick timestamptz,
  session text,
  node text NOT NULL,
  epoch integer NOT NULL DEFAULT 1,
  version integer NOT NULL DEFAULT 1,
  desired text NOT NULL DEFAULT 'running'::text,
  state text NOT NULL DEFAULT 'Pending'::text,
  reason text,
  submitted_at timestamptz,
  stands_aside boolean NOT NULL DEFAULT false,
  job_id text,
  host text,
  exit_code integer,
  created_at timestamptz NOT NULL DEFAULT date_trunc('milliseconds'::text, now()),
  state_at timestamptz NOT NULL DEFAULT now(),
  started_at timestamptz,
  ended_at timestamptz,
  cpu_seconds double precision,
  peak_memory_bytes bigint,
  output_bytes bigint,
  output_removed_at timestamptz,
  idempotency_key text,
  idempotency_fingerprint text,
  options jsonb,
  kept_environment text,
  cluster_job_id text,
  batch jsonb,
  tasks jsonb,
  text_digest text,
  billed_groups text[],
  billed_to text,
  failed_on text,
  kernel text,
  follows_first_line boolean,
  warnings jsonb,
  notify jsonb,
  is_mailed boolean,
  image_digest text,
  is_peak_exact boolean,
  results jsonb,
  is_stopped_by_owner boolean,
  requests_limits boolean,
  lacks text,
  parent text,
  sweep text,
  sweep_row jsonb,
  after jsonb,
  first_job text,
  repeats text,
  retries integer,
  attempt integer,
  not_before timestamptz,
  retry_job text,
  is_stopped_by_limit boolean,
  PRIMARY KEY (id),
  CHECK (desired = ANY (ARRAY['running'::text, 'stopped'::text, 'killed'::text])),
  CHECK (kind = ANY (ARRAY['r'::text, 'python'::text, 'shell'::text, 'notebook'::text, 'report'::text, 'command'::text])),
  UNIQUE (schedule, tick),
  CHECK (state = ANY (ARRAY['Pending'::text, 'Running'::text, 'Suspended'::text, 'Finished'::text, 'Failed'::text, 'Killed'::text, 'Canceled'::text, 'Lost'::text]))
);
CREATE INDEX jobs_by_first_job ON atelier.jobs USING btree (first_job) WHERE first_job IS NOT NULL;
CREATE UNIQUE INDEX jobs_by_idempotency_key ON atelier.jobs USING btree (user_name, idempotency_key) WHERE idempotency_key IS NOT NULL;
CREATE INDEX jobs_ended ON atelier.jobs USING btree (ended_at DESC, id DESC) WHERE ended_at IS NOT NULL;
CREATE INDEX jobs_ended_of_user ON atelier.jobs USING btree (user_name, ended_at DESC, id DESC) WHERE ended_at IS NOT NULL;
CREATE INDEX jobs_latest ON atelier.jobs USING btree (created_at DESC, id DESC);
CREATE INDEX jobs_living ON atelier.jobs USING btree (node) WHERE state <> ALL (ARRAY['Finished'::text, 'Failed'::text, 'Killed'::text, 'Canceled'::text]);
CREATE INDEX jobs_living_arrays ON atelier.jobs USING btree (user_name) WHERE batch IS NOT NULL AND (state <> ALL (ARRAY['Finished'::text, 'Failed'::text, 'Killed'::text, 'Canceled'::text]));
CREATE INDEX jobs_living_of_user ON atelier.jobs USING btree (user_name) WHERE state <> ALL (ARRAY['Finished'::text, 'Failed'::text, 'Killed'::text, 'Canceled'::text]);
CREATE INDEX jobs_of_schedule ON atelier.jobs USING btree (schedule, created_at DESC) WHERE schedule IS NOT NULL;
CREATE INDEX jobs_of_sweep ON atelier.jobs USING btree (sweep, created_at, id) WHERE sweep IS NOT NULL;
CREATE INDEX jobs_of_user ON atelier.jobs USING btree (user_name, created_at DESC, id DESC);
CREATE INDEX jobs_submitted ON atelier.jobs USING btree (node) WHERE submitted_at IS NOT NULL AND (state <> ALL (ARRAY['Finished'::text, 'Failed'::text, 'Killed'::text, 'Canceled'::text]));
CREATE INDEX jobs_unbilled ON atelier.jobs USING btree (user_name) WHERE billed_groups IS NULL;
CREATE INDEX jobs_unmailed ON atelier.jobs USING btree (ended_at) WHERE notify IS NOT NULL AND is_mailed IS NULL;
CREATE INDEX jobs_waiting ON atelier.jobs USING btree (node, created_at DESC) WHERE submitted_at IS NULL AND state = 'Pending'::text;

-- A row is the text of a script as it was submitted.
-- Jobs with the same text share a row.
CREATE TABLE atelier.job_texts (
  digest text NOT NULL,
  content bytea NOT NULL,
  stored_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (digest)
);

-- A row is a schedule of a user: the job to submit, a cron expression, and the time of the next run.
CREATE TABLE atelier.schedules (
  id text NOT NULL,
  user_name text NOT NULL,
  name text NOT NULL,
  cron text NOT NULL,
  time_zone text NOT NULL,
  missed text NOT NULL,
  overlap text NOT NULL,
  enabled boolean NOT NULL,
  request jsonb NOT NULL,
  next_at timestamptz,
  last_at timestamptz,
  last_job text,
  last_problem text,
  last_problem_at timestamptz,
  attempts integer NOT NULL DEFAULT 0,
  held_until timestamptz,
  created_at timestamptz NOT NULL DEFAULT now(),
  version integer NOT NULL DEFAULT 1,
  skipped_runs jsonb NOT NULL DEFAULT '[]'::jsonb,
  mailed_outcome text NOT NULL DEFAULT 'succeeded'::text,
  follows text,
  PRIMARY KEY (id),
  CHECK (missed = ANY (ARRAY['skip'::text, 'once'::text])),
  CHECK (overlap = ANY (ARRAY['skip'::text, 'allow'::text]))
);
CREATE INDEX schedules_due ON atelier.schedules USING btree (next_at) WHERE enabled AND next_at IS NOT NULL;
CREATE INDEX schedules_following ON atelier.schedules USING btree (follows) WHERE follows IS NOT NULL;
CREATE INDEX schedules_of_user ON atelier.schedules USING btree (user_name, created_at, id);

--
-- Publications
--

-- A row is a document or an app at a lasting address, with its owner, its readers and the id of the version that they get.
CREATE TABLE atelier.publications (
  id text NOT NULL,
  user_name text NOT NULL,
  name text NOT NULL,
  readers text[] NOT NULL DEFAULT '{}'::text[],
  current_version text,
  next_version text,
  schedule text,
  schedule_shows_code boolean NOT NULL DEFAULT false,
  followed_until timestamptz,
  closed_reason text,
  offered_to text,
  problem jsonb,
  crash jsonb,
  visits integer NOT NULL DEFAULT 0,
  created_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id),
  FOREIGN KEY (schedule) REFERENCES atelier.schedules(id) ON DELETE SET NULL,
  UNIQUE (user_name, name)
);
CREATE INDEX publications_by_schedule ON atelier.publications USING btree (schedule) WHERE schedule IS NOT NULL;

-- A row is a copy of what was published, with the list of its files.
-- It has a number once it has gone live.
CREATE TABLE atelier.publication_versions (
  id text NOT NULL,
  publication text NOT NULL,
  number integer,
  content jsonb NOT NULL,
  files jsonb NOT NULL,
  bytes bigint NOT NULL,
  readers text[],
  scheduled_job text,
  created_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id),
  FOREIGN KEY (publication) REFERENCES atelier.publications(id) ON DELETE CASCADE,
  UNIQUE (publication, number),
  UNIQUE (publication, scheduled_job)
);

-- A row has 128 KiB of a version's bytes, which are those of its files in the order of their list.
CREATE TABLE atelier.publication_parts (
  version text NOT NULL,
  "position" integer NOT NULL,
  content bytea NOT NULL,
  PRIMARY KEY (version, "position"),
  FOREIGN KEY (version) REFERENCES atelier.publication_versions(id) ON DELETE CASCADE
);

-- A row says that a visit was counted within the last hour.
-- Its key is a hash of the publication and the reader.
CREATE TABLE atelier.publication_visits (
  key text NOT NULL,
  visited_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (key)
);

--
-- Webhooks and mail
--

-- A row is the webhook call that reports the end of one job, with its attempts.
-- A trigger on jobs queues it.
CREATE TABLE atelier.webhook_deliveries (
  job text NOT NULL,
  id text NOT NULL DEFAULT ('msg_'::text || replace((gen_random_uuid())::text, '-'::text, ''::text)),
  user_name text NOT NULL,
  url text NOT NULL,
  state text NOT NULL DEFAULT 'waiting'::text,
  attempts integer NOT NULL DEFAULT 0,
  tries jsonb NOT NULL DEFAULT '[]'::jsonb,
  next_at timestamptz NOT NULL DEFAULT now(),
  held_until timestamptz,
  created_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (job),
  UNIQUE (id),
  FOREIGN KEY (job) REFERENCES atelier.jobs(id) ON DELETE CASCADE,
  CHECK (state = ANY (ARRAY['waiting'::text, 'delivered'::text, 'failed'::text]))
);
CREATE INDEX webhook_deliveries_due ON atelier.webhook_deliveries USING btree (next_at) WHERE state = 'waiting'::text;

-- A row holds the seed from which nodes derive, with the cluster key, the secret that signs a user's webhooks.
CREATE TABLE atelier.webhook_secrets (
  user_name text NOT NULL,
  seed text NOT NULL,
  seed_before text,
  made_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (user_name)
);

-- A row is a mail to one recipient, with its attempts.
-- Its id is a hash of the event, so all nodes together queue it once.
CREATE TABLE atelier.mail_deliveries (
  id text NOT NULL,
  user_name text NOT NULL,
  kind text NOT NULL,
  subject text NOT NULL,
  body text NOT NULL,
  reader text,
  job text,
  state text NOT NULL DEFAULT 'waiting'::text,
  attempts integer NOT NULL DEFAULT 0,
  tries jsonb NOT NULL DEFAULT '[]'::jsonb,
  next_at timestamptz NOT NULL DEFAULT now(),
  held_until timestamptz,
  created_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id),
  CHECK (state = ANY (ARRAY['waiting'::text, 'delivered'::text, 'failed'::text]))
);
CREATE INDEX mail_deliveries_due ON atelier.mail_deliveries USING btree (next_at) WHERE state = 'waiting'::text;
CREATE INDEX mail_deliveries_of_user ON atelier.mail_deliveries USING btree (user_name, created_at DESC);

--
-- Credentials and secrets
--

-- A row is an encrypted value of a user or a group, which sessions and jobs get as a variable or a file.
CREATE TABLE atelier.secrets (
  id text NOT NULL DEFAULT gen_random_uuid(),
  user_name text,
  group_name text,
  name text NOT NULL,
  sealed text NOT NULL,
  is_file boolean NOT NULL,
  is_automatic boolean NOT NULL,
  changed_at timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id),
  CHECK ((user_name IS NULL) <> (group_name IS NULL)),
  UNIQUE (group_name, name),
  UNIQUE (user_name, name)
);

-- A row holds the encrypted OAuth tokens or Kerberos ticket of one user for one service.
CREATE TABLE atelier.kept_credentials (
  id text NOT NULL DEFAULT gen_random_uuid(),
  user_name text NOT NULL,
  name text NOT NULL,
  sealed text,
  created_at timestamptz NOT NULL DEFAULT now(),
  renew_at timestamptz,
  ends_at timestamptz,
  held_until timestamptz,
  keep_alive_at timestamptz,
  PRIMARY KEY (id),
  UNIQUE (user_name, name)
);

-- A row is an encrypted private key with which Atelier signs tokens for other services.
CREATE TABLE atelier.signing_keys (
  id text NOT NULL,
  sealed text NOT NULL,
  sealed_with text NOT NULL,
  signs_from timestamptz NOT NULL,
  PRIMARY KEY (id)
);

--
-- Teams
--

-- A row is a team folder, with the progress of the last change of the folder's ACLs.
CREATE TABLE atelier.teams (
  name text NOT NULL,
  repairs integer NOT NULL DEFAULT 0,
  asker bigint,
  tried text,
  report jsonb,
  held_until timestamptz,
  copying_repair integer,
  is_adopting boolean NOT NULL DEFAULT false,
  PRIMARY KEY (name)
);

-- A row gives a user, or a group as `@name`, a role in a team.
CREATE TABLE atelier.team_members (
  team text NOT NULL,
  user_name text NOT NULL,
  id bigint NOT NULL,
  role text NOT NULL,
  is_absent boolean NOT NULL DEFAULT false,
  PRIMARY KEY (team, user_name),
  CHECK (role = ANY (ARRAY['owner'::text, 'editor'::text, 'reader'::text])),
  FOREIGN KEY (team) REFERENCES atelier.teams(name) ON DELETE CASCADE
);

--
-- Usage and audit
--

-- A row holds the measured use of processors, memory and GPUs of one run of a session or job.
CREATE TABLE atelier.usage (
  kind text NOT NULL,
  id text NOT NULL,
  epoch integer NOT NULL,
  at timestamptz NOT NULL DEFAULT now(),
  cpu_percent double precision NOT NULL,
  memory_bytes bigint NOT NULL,
  cpu_seconds double precision NOT NULL,
  peak_memory_bytes bigint NOT NULL,
  memory_byte_seconds double precision NOT NULL DEFAULT 0,
  gpu_percent double precision,
  gpu_seconds double precision NOT NULL DEFAULT 0,
  PRIMARY KEY (kind, id, epoch),
  CHECK (kind = ANY (ARRAY['session'::text, 'job'::text]))
);

-- A row sums up the sessions, jobs and load of the whole cluster in one span of time.
-- Old rows are merged into longer spans.
CREATE TABLE atelier.samples (
  seconds integer NOT NULL,
  at timestamptz NOT NULL,
  sessions_starting real NOT NULL DEFAULT 0,
  sessions_active real NOT NULL DEFAULT 0,
  sessions_idle real NOT NULL DEFAULT 0,
  sessions_lost real NOT NULL DEFAULT 0,
  sessions_stopping real NOT NULL DEFAULT 0,
  jobs_pending real NOT NULL DEFAULT 0,
  jobs_running real NOT NULL DEFAULT 0,
  jobs_suspended real NOT NULL DEFAULT 0,
  jobs_lost real NOT NULL DEFAULT 0,
  users real NOT NULL DEFAULT 0,
  nodes real NOT NULL DEFAULT 0,
  session_cpu_percent double precision NOT NULL DEFAULT 0,
  session_memory_bytes double precision NOT NULL DEFAULT 0,
  job_cpu_percent double precision NOT NULL DEFAULT 0,
  job_memory_bytes double precision NOT NULL DEFAULT 0,
  PRIMARY KEY (seconds, at)
);

-- A row is an entry of the audit log.
-- A keyed hash chains it to the previous entry, and triggers refuse changes.
CREATE TABLE atelier.audit_log (
  number bigint NOT NULL,
  id uuid NOT NULL,
  at timestamptz(3) NOT NULL,
  stored_at timestamptz(3) NOT NULL,
  node text,
  action text NOT NULL,
  user_name text,
  actor text,
  address text,
  details jsonb NOT NULL,
  key text NOT NULL,
  previous text NOT NULL,
  hash text NOT NULL,
  PRIMARY KEY (number),
  CHECK (jsonb_typeof(details) = 'object'::text),
  CHECK (number >= 1 AND number::numeric <= '1000000000000000'::numeric)
);
CREATE INDEX audit_log_by_age ON atelier.audit_log USING btree (stored_at, number);
CREATE INDEX audit_log_by_id ON atelier.audit_log USING btree (id);
CREATE INDEX audit_log_by_time ON atelier.audit_log USING btree (at);
CREATE INDEX audit_log_of_action ON atelier.audit_log USING btree (action, number);
CREATE INDEX audit_log_of_actor ON atelier.audit_log USING btree (actor, number);
CREATE INDEX audit_log_of_user ON atelier.audit_log USING btree (user_name, number);

-- A row is an audit entry of a trigger or a command, which lack the key of the chain.
-- A node moves it to audit_log.
CREATE TABLE atelier.audit_inbox (
  place bigint NOT NULL GENERATED ALWAYS AS IDENTITY,
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  at timestamptz(3) NOT NULL DEFAULT now(),
  action text NOT NULL,
  user_name text,
  actor text,
  details jsonb NOT NULL DEFAULT '{}'::jsonb,
  PRIMARY KEY (place),
  CHECK (at >= '2000-01-01 00:00:00+00'::timestamp with time zone AND at <= '9999-01-01 00:00:00+00'::timestamp with time zone),
  CHECK (jsonb_typeof(details) = 'object'::text),
  UNIQUE (id)
);

--
-- Functions
--

CREATE OR REPLACE FUNCTION atelier.add_webhook_delivery()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  insert into atelier.webhook_deliveries (job, user_name, url)
  select new.id, new.user_name, new.webhook where new.retry_job is null on conflict (job) do nothing;
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.audit(action text, user_name text, details jsonb)
 RETURNS void
 LANGUAGE sql
AS $function$
  insert into atelier.audit_inbox (action, user_name, actor, details)
  select $1, $2, origin ->> 'actor', jsonb_strip_nulls($3 || (origin - 'actor'))
  from (select coalesce(nullif(current_setting('atelier.origin', true), ''), '{}')::jsonb as origin) as setting
$function$;

CREATE OR REPLACE FUNCTION atelier.audit_job()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
declare
  ends constant text[] := array['Finished', 'Failed', 'Killed', 'Canceled'];
begin
  if tg_op = 'INSERT' then
    if new.state <> all (ends) then
      perform atelier.audit_job_step('job.submitted', new, jsonb_build_object(
        'kind', new.kind, 'script', new.script, 'command', new.command, 'schedule', new.schedule, 'session', new.session));
    end if;
  elsif old.state = any (ends) then
    return null;
  elsif tg_op = 'DELETE' then
    perform atelier.audit_job_step('job.ended', old, jsonb_build_object('state', old.state, 'reason', 'It was removed.'));
  else
    if old.started_at is null and new.started_at is not null then
      perform atelier.audit_job_step('job.started', new, jsonb_build_object('host', new.host));
    end if;
    if new.state = any (ends) then
      perform atelier.audit_job_step('job.ended', new, jsonb_build_object('state', new.state, 'exitCode', new.exit_code));
    elsif new.state = 'Lost' and old.state <> 'Lost' then
      perform atelier.audit_job_step('job.lost', new, '{}');
    end if;
  end if;
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.audit_job_step(action text, job atelier.jobs, more jsonb)
 RETURNS void
 LANGUAGE sql
AS $function$
  select atelier.audit(action, job.user_name, jsonb_build_object(
    'job', job.id, 'name', job.name, 'node', job.node, 'cluster', job.cluster) || more)
$function$;

CREATE OR REPLACE FUNCTION atelier.audit_session()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
declare
  is_same_run constant boolean := tg_op = 'UPDATE' and new.epoch = old.epoch;
  was_running constant boolean := tg_op <> 'INSERT' and old.state not in ('Stopped', 'Failed');
  is_running constant boolean := tg_op <> 'DELETE' and new.state not in ('Stopped', 'Failed');
begin
  if was_running and not is_same_run then
    perform atelier.audit_session_run('session.ended', old, jsonb_build_object(
      'state', case when old.state = 'Lost' then 'Lost' else 'Stopped' end,
      'reason', case when tg_op = 'DELETE' then 'It was removed.' else 'It was started again.' end));
  elsif was_running and not is_running then
    perform atelier.audit_session_run('session.ended', new, jsonb_build_object('state', new.state, 'reason', new.reason));
  elsif was_running and new.state = 'Lost' and old.state <> 'Lost' then
    perform atelier.audit_session_run('session.lost', new, '{}');
  end if;
  if is_running and not (was_running and is_same_run) then
    perform atelier.audit_session_run('session.started', new, jsonb_build_object('profile', new.profile));
  end if;
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.audit_session_run(action text, run atelier.sessions, more jsonb)
 RETURNS void
 LANGUAGE sql
AS $function$
  select atelier.audit(action, run.user_name, jsonb_build_object(
    'session', run.id, 'run', run.epoch, 'name', run.name, 'ide', atelier.ide_of(run), 'node', run.node,
    'cluster', run.cluster) || more)
$function$;

CREATE OR REPLACE FUNCTION atelier.audit_sharing()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  perform atelier.audit(
    case when later is null then 'app.unshared' else 'app.shared' end, new.user_name,
    jsonb_build_object(
      'session', new.id, 'port', coalesce(later, earlier) -> 'port',
      'with', case when later -> 'users' = 'null' then '"everyone"' else later -> 'users' end))
  from (select value as earlier from jsonb_path_query(old.shared_apps, '$[*] ? (@.epoch == $run)', jsonb_build_object('run', new.epoch)) as value) as was
  full join (select value as later from jsonb_path_query(new.shared_apps, '$[*] ? (@.epoch == $run)', jsonb_build_object('run', new.epoch)) as value) as becomes
    on earlier -> 'port' = later -> 'port'
  where earlier is distinct from later;
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.audit_token()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  if tg_op = 'INSERT' then
    perform atelier.audit('token.created', new.user_name, jsonb_build_object(
      'id', new.id, 'name', new.name, 'scopes', new.scopes, 'fingerprint', left(encode(new.token_hash, 'hex'), 12),
      'expiresAt', to_char(new.expires_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')));
  elsif old.expires_at is null or old.expires_at > now() then
    perform atelier.audit('token.revoked', old.user_name, jsonb_build_object(
      'id', old.id, 'name', old.name, 'fingerprint', left(encode(old.token_hash, 'hex'), 12)));
  end if;
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.count_jobs(of_user text, before text DEFAULT NULL::text)
 RETURNS integer
 LANGUAGE plpgsql
AS $function$
declare
  place record;
begin
  perform pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext('atelier.jobs'), pg_catalog.hashtext(of_user));
  select created_at, id into place from atelier.jobs where id = before;
  return (select coalesce(pg_catalog.sum(atelier.job_weight(jobs, before is not null)), 0) from atelier.jobs
          where user_name = of_user and state not in ('Finished', 'Failed', 'Killed', 'Canceled')
            and (before is null or submitted_at is not null
                 or (not stands_aside and (created_at, id) < (place.created_at, place.id))));
end
$function$;

CREATE OR REPLACE FUNCTION atelier.count_running_jobs(of_user text)
 RETURNS integer
 LANGUAGE plpgsql
AS $function$
begin
  perform pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext('atelier.jobs'), pg_catalog.hashtext(of_user));
  return (select coalesce(pg_catalog.sum(atelier.job_weight(jobs, true)), 0) from atelier.jobs
          where user_name = of_user and submitted_at is not null and state not in ('Finished', 'Failed', 'Killed', 'Canceled'));
end
$function$;

CREATE OR REPLACE FUNCTION atelier.count_schedules(of_user text)
 RETURNS integer
 LANGUAGE plpgsql
AS $function$
begin
  perform pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext('atelier.schedules'), pg_catalog.hashtext(of_user));
  return (select pg_catalog.count(*) from atelier.schedules where user_name = of_user);
end
$function$;

CREATE OR REPLACE FUNCTION atelier.count_sessions(of_user text)
 RETURNS integer
 LANGUAGE plpgsql
AS $function$
begin
  perform pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext('atelier.sessions'), pg_catalog.hashtext(of_user));
  return (select pg_catalog.count(*) from atelier.sessions
          where user_name = of_user and state not in ('Stopped', 'Failed'));
end
$function$;

CREATE OR REPLACE FUNCTION atelier.count_unfinished_jobs(of_user text)
 RETURNS integer
 LANGUAGE plpgsql
AS $function$
begin
  perform pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext('atelier.jobs'), pg_catalog.hashtext(of_user));
  return (select pg_catalog.count(*) from atelier.jobs
          where user_name = of_user and state not in ('Finished', 'Failed', 'Killed', 'Canceled'))
    + (select coalesce(pg_catalog.sum(atelier.job_weight(jobs, false) - 1), 0) from atelier.jobs
       where user_name = of_user and batch is not null and state not in ('Finished', 'Failed', 'Killed', 'Canceled'));
end
$function$;

CREATE OR REPLACE FUNCTION atelier.end_deadline()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  if not new.draining or new.deadline is null then
    new.deadline := null;
    new.deadline_reason := null;
  end if;
  if old.deadline <= now() and new.deadline is distinct from old.deadline then
    new.maintained_from := old.deadline;
    new.maintained_until := now();
  end if;
  return new;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.end_kept_credentials()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  delete from atelier.kept_credentials where user_name = new.user_name;
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.erase_audit_entries(entries json)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
begin
  perform set_config('atelier.is_erasing', 'on', true);
  update atelier.audit_log
  set user_name = entry."user", actor = entry.actor, address = entry.address, details = entry.details, key = entry.key
  from json_to_recordset(entries) as entry (number bigint, "user" text, actor text, address text, details jsonb, key text)
  where audit_log.number = entry.number;
  perform set_config('atelier.is_erasing', '', true);
end
$function$;

CREATE OR REPLACE FUNCTION atelier.forget_billed_groups()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  new.billed_groups := null;
  return new;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.guard_audit_log()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  if tg_op = 'UPDATE' and current_setting('atelier.is_erasing', true) = 'on' then
    return null;
  end if;
  if tg_op = 'DELETE' then
    if not exists (
      select from deleted where number > coalesce(
        (select (details ->> 'through')::bigint from atelier.audit_log
         where action = 'audit.pruned' and node is not null order by number desc limit 1), 0)
    ) then
      return null;
    end if;
  end if;
  raise exception 'the audit log is append-only' using errcode = 'insufficient_privilege';
end
$function$;

CREATE OR REPLACE FUNCTION atelier.ide_of(run atelier.sessions)
 RETURNS text
 LANGUAGE sql
 IMMUTABLE
AS $function$
  select coalesce(run.site_app ->> 'name', run.ide)
$function$;

CREATE OR REPLACE FUNCTION atelier.incarnation()
 RETURNS text
 LANGUAGE sql
 STABLE
AS $function$
  select extract(epoch from pg_catalog.pg_postmaster_start_time())::text || '/' || 'atelier.nodes'::regclass::oid::text
$function$;

CREATE OR REPLACE FUNCTION atelier.job_weight(job atelier.jobs, only_running boolean)
 RETURNS integer
 LANGUAGE sql
 STABLE
AS $function$
  select least(
    case when only_running then (job.batch #>> '{applied,array,atOnce}')::integer end,
    coalesce((job.batch #>> '{applied,array,tasks}')::integer, 1)
      - (select pg_catalog.count(*)::integer from pg_catalog.jsonb_array_elements(job.tasks) as task
         where task ->> 'state' in ('Finished', 'Failed', 'Killed', 'Canceled')))
$function$;

CREATE OR REPLACE FUNCTION atelier.keep_failed_start()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  perform atelier.write_session_history(old, 'Failed', new.failed_start ->> 'reason', pg_catalog.now());
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.keep_session_history()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
declare
  had_ended constant boolean := old.state in ('Stopped', 'Failed', 'Lost');
begin
  if tg_op = 'DELETE' then
    if not had_ended then
      perform atelier.write_session_history(old, 'Stopped', 'It was removed.', pg_catalog.now());
    end if;
    return null;
  end if;
  if new.epoch <> old.epoch and not had_ended then
    perform atelier.write_session_history(old, 'Lost', 'It was started again elsewhere.', pg_catalog.now());
  end if;
  if new.state in ('Stopped', 'Failed', 'Lost') and (new.state <> old.state or new.epoch <> old.epoch) then
    perform atelier.write_session_history(new, new.state, new.reason, new.state_at);
  elsif old.state = 'Lost' and new.state <> 'Lost' and new.epoch = old.epoch then
    -- Its server is back, and it goes on.
    delete from atelier.session_history where id = new.id || '.' || new.epoch;
  end if;
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.note_ended_lock()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  new.ended_lock := old.locked_at;
  return new;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.note_removed_session()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  insert into atelier.removed_sessions (id, epoch) values (old.id, old.epoch)
  on conflict (id) do update set epoch = greatest(removed_sessions.epoch, excluded.epoch), removed_at = excluded.removed_at;
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.note_session_times()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  if new.epoch <> old.epoch then
    if new.begun_at is not distinct from old.begun_at then
      new.begun_at := pg_catalog.now();
    end if;
    new.active_at := null;
  end if;
  if new.state = 'Active' and new.active_at is null then
    new.active_at := pg_catalog.now();
  end if;
  return new;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.reached_capacity(of_session text, of_node text, site_most integer, node_most integer)
 RETURNS text
 LANGUAGE plpgsql
AS $function$
begin
  if site_most is null and node_most is null then
    return null;
  end if;
  perform pg_advisory_xact_lock(hashtext('atelier.capacity'), 0);
  return (
    select case
      when count(*) >= site_most then 'site'
      when count(*) filter (where node = of_node and cluster is null) >= node_most then 'node'
    end
    from atelier.sessions where id <> of_session and state not in ('Stopped', 'Failed'));
end
$function$;

CREATE OR REPLACE FUNCTION atelier.require_access(checked jsonb)
 RETURNS boolean
 LANGUAGE plpgsql
AS $function$
begin
  if checked is null then
    return true;
  end if;
  perform from atelier.users where user_name = checked ->> 'user' for key share;
  -- A second statement, which sees the change that the first has waited for. Nodes know the time only to a millisecond.
  if exists (select from atelier.users where user_name = checked ->> 'user'
             and revoked_at > coalesce((checked ->> 'revokedAt')::timestamptz, '-infinity') + interval '1 millisecond') then
    raise exception 'the access of the user has ended' using errcode = 'AT001';
  end if;
  return true;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.start_followers()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  update atelier.schedules set next_at = pg_catalog.date_trunc('milliseconds', pg_catalog.clock_timestamp()), version = version + 1
  where enabled and user_name = new.user_name
    and follows = coalesce(new.schedule, (select schedule from atelier.jobs where id = new.first_job));
  return null;
end
$function$;

CREATE OR REPLACE FUNCTION atelier.write_session_history(run atelier.sessions, end_state text, end_reason text, ended timestamp with time zone)
 RETURNS void
 LANGUAGE sql
AS $function$
  insert into atelier.session_history
    (id, session, epoch, user_name, name, ide, node, profile, created_at, active_at, ended_at, state, reason,
     cpu_seconds, peak_memory_bytes, gpus, billed_groups)
  select run.id || '.' || run.epoch, run.id, run.epoch, run.user_name, run.name, atelier.ide_of(run), run.node, run.profile,
    coalesce(run.begun_at, run.created_at), run.active_at, ended, end_state, end_reason,
    used.cpu_seconds, used.peak_memory_bytes, (run.options ->> 'gpus')::integer, run.billed_groups
  from (values (1)) as one
  left join atelier.usage as used on used.kind = 'session' and used.id = run.id and used.epoch = run.epoch
  on conflict (id) do update set state = excluded.state, reason = excluded.reason, ended_at = excluded.ended_at
    where session_history.state = 'Lost' and excluded.state <> 'Lost'
$function$;

--
-- Triggers
--

CREATE TRIGGER audit_token AFTER INSERT OR DELETE ON atelier.api_tokens FOR EACH ROW
  EXECUTE FUNCTION atelier.audit_token();

CREATE TRIGGER refuse_changes BEFORE UPDATE OR TRUNCATE ON atelier.audit_log FOR EACH STATEMENT
  EXECUTE FUNCTION atelier.guard_audit_log();

CREATE TRIGGER refuse_deletions AFTER DELETE ON atelier.audit_log REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT
  EXECUTE FUNCTION atelier.guard_audit_log();

CREATE TRIGGER audit_job AFTER INSERT OR DELETE OR UPDATE OF state, started_at ON atelier.jobs FOR EACH ROW
  EXECUTE FUNCTION atelier.audit_job();

CREATE TRIGGER jobs_ended AFTER UPDATE OF state ON atelier.jobs FOR EACH ROW
  WHEN (new.webhook IS NOT NULL AND (new.state = ANY (ARRAY['Finished'::text, 'Failed'::text, 'Killed'::text, 'Canceled'::text])) AND (old.state <> ALL (ARRAY['Finished'::text, 'Failed'::text, 'Killed'::text, 'Canceled'::text])))
  EXECUTE FUNCTION atelier.add_webhook_delivery();

CREATE TRIGGER jobs_succeeded AFTER UPDATE OF state ON atelier.jobs FOR EACH ROW
  WHEN (new.state = 'Finished'::text AND new.exit_code = 0 AND old.state <> 'Finished'::text AND COALESCE(new.schedule, new.first_job) IS NOT NULL)
  EXECUTE FUNCTION atelier.start_followers();

CREATE TRIGGER end_deadline BEFORE UPDATE OF draining, deadline ON atelier.nodes FOR EACH ROW
  EXECUTE FUNCTION atelier.end_deadline();

CREATE TRIGGER audit_session AFTER INSERT OR DELETE OR UPDATE OF state, epoch ON atelier.sessions FOR EACH ROW
  EXECUTE FUNCTION atelier.audit_session();

CREATE TRIGGER audit_sharing AFTER UPDATE OF shared_apps ON atelier.sessions FOR EACH ROW
  EXECUTE FUNCTION atelier.audit_sharing();

CREATE TRIGGER forget_billed_groups BEFORE UPDATE OF epoch ON atelier.sessions FOR EACH ROW
  WHEN (new.epoch <> old.epoch)
  EXECUTE FUNCTION atelier.forget_billed_groups();

CREATE TRIGGER keep_failed_start AFTER UPDATE OF failed_start ON atelier.sessions FOR EACH ROW
  WHEN (new.failed_start IS NOT NULL AND new.epoch <> old.epoch)
  EXECUTE FUNCTION atelier.keep_failed_start();

CREATE TRIGGER keep_session_history AFTER DELETE OR UPDATE OF state, epoch ON atelier.sessions FOR EACH ROW
  EXECUTE FUNCTION atelier.keep_session_history();

CREATE TRIGGER note_removed_session AFTER DELETE ON atelier.sessions FOR EACH ROW
  WHEN (old.state = ANY (ARRAY['Stopped'::text, 'Failed'::text]))
  EXECUTE FUNCTION atelier.note_removed_session();

CREATE TRIGGER note_session_times BEFORE UPDATE OF state, epoch ON atelier.sessions FOR EACH ROW
  EXECUTE FUNCTION atelier.note_session_times();

CREATE TRIGGER end_kept_credentials AFTER UPDATE OF revoked_at ON atelier.users FOR EACH ROW
  WHEN (new.revoked_at > COALESCE(old.revoked_at, '-infinity'::timestamp with time zone) AND new.public_id = old.public_id)
  EXECUTE FUNCTION atelier.end_kept_credentials();

CREATE TRIGGER note_ended_lock BEFORE UPDATE OF locked_at ON atelier.users FOR EACH ROW
  WHEN (old.locked_at IS NOT NULL AND new.locked_at IS NULL)
  EXECUTE FUNCTION atelier.note_ended_lock();
