alter table atelier.users
  -- Tokens from before this time are invalid, also those of sessions, which are not stored.
  add column revoked_at timestamptz,
  -- True if an administrator lets the next sign-in at the provider replace issuer and subject.
  add column is_rebound boolean not null default false,
  -- Another name at the provider, with which the same person signs in to this user.
  add column alias text,
  -- Since when the user of an earlier sign-in method has to sign in at the provider.
  add column unchecked_since timestamptz,
  -- True from a node's attempt to use the refresh token until its answer is stored.
  add column is_renewing boolean not null default false;

create index users_by_subject on atelier.users (subject);

-- One row: whether users signed in at an identity provider when a node last started.
create table atelier.sign_in_method (
  is_only_row boolean primary key default true check (is_only_row),
  has_provider boolean not null
);
