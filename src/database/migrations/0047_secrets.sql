-- What the sessions and jobs of a user, or of the members of a group, get as variables or files.
create table atelier.secrets (
  id text primary key default gen_random_uuid(),
  user_name text,
  group_name text,
  name text not null,
  -- Encrypted with the cluster key.
  sealed text not null,
  is_file boolean not null,
  -- False if only the jobs get it that name it.
  is_automatic boolean not null,
  changed_at timestamptz not null default now(),
  check ((user_name is null) <> (group_name is null)),
  unique (user_name, name),
  unique (group_name, name)
);

-- Equals boot_id while the node runs a version that knows secrets and encrypted variables.
alter table atelier.nodes add column secrets_boot_id text;

-- When an unused OAuth connection needs a renewal, so that its refresh token does not expire.
alter table atelier.kept_credentials add column keep_alive_at timestamptz;
