-- The subject of the tokens that Atelier signs. It follows a rename, and a released name gets a new one.
alter table atelier.users add column public_id uuid not null default gen_random_uuid();

create table atelier.signing_keys (
  id text primary key,
  -- The private key, encrypted with the cluster key of this fingerprint.
  sealed text not null,
  sealed_with text not null,
  signs_from timestamptz not null
);

-- The OAuth tokens and Kerberos tickets of users, by the names of their tables in the configuration.
create table atelier.kept_credentials (
  id text primary key default gen_random_uuid(),
  user_name text not null,
  name text not null,
  -- Encrypted with the cluster key; null if the service has refused it.
  sealed text,
  created_at timestamptz not null default now(),
  -- When it needs a renewal, and when it ends for good; null for never.
  renew_at timestamptz,
  ends_at timestamptz,
  -- Until then one node is renewing it.
  held_until timestamptz,
  unique (user_name, name)
);

-- A trigger, so that a lock by a node of the previous version ends them too.
create function atelier.end_kept_credentials() returns trigger language plpgsql as $$
begin
  delete from atelier.kept_credentials where user_name = new.user_name;
  return null;
end
$$;

create trigger end_kept_credentials after update of revoked_at on atelier.users
  for each row when (new.revoked_at > coalesce(old.revoked_at, '-infinity') and new.public_id = old.public_id)
  execute function atelier.end_kept_credentials();
