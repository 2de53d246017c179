-- To whom each user name belongs, and whether that person still has access. All other tables refer to users by name.
create table atelier.users (
  user_name text primary key,
  -- Null until the name is used; -1 if its account was missing when the name had to be bound.
  uid bigint,
  -- True for names from before this table. Nodes bind them at once, because their credentials already exist.
  is_inherited boolean not null default false,
  signed_in_at timestamptz,
  signed_in_by text,
  locked_at timestamptz,
  locked_by text,
  lock_reason text,
  -- The person at the identity provider.
  issuer text,
  subject text,
  -- When the provider last confirmed this person, and since when it refuses to.
  confirmed_at timestamptz,
  denied_at timestamptz,
  -- Encrypted with the cluster key.
  refresh_token text,
  -- The sign-in with whose end at the provider the token ends; null for an offline token.
  refresh_sign_in text,
  -- The end that the provider has announced for the token.
  refresh_ends_at timestamptz,
  renewal_tried_at timestamptz,
  version integer not null default 1
);

create index users_to_renew on atelier.users (renewal_tried_at) where refresh_token is not null;

-- The upgrade counts as a confirmation, so that it ends no user's access.
insert into atelier.users (user_name, is_inherited, signed_in_at, signed_in_by, confirmed_at)
select user_name, true, claims.written_at,
  case when claims.written_at is not null then 'openid' end,
  case when claims.written_at is not null then now() end
from (
  select user_name from atelier.api_tokens
  union select user_name from atelier.schedules
  union select user_name from atelier.sessions
  union select user_name from atelier.session_history
  union select user_name from atelier.jobs
  union select user_name from atelier.webhook_secrets
  union select user_name from atelier.openid_users
  union select jsonb_path_query(shared_apps, '$[*].users[*] ? (@.type() == "string")') #>> '{}' from atelier.sessions
) as names left join atelier.openid_users as claims using (user_name);

-- What signing out needs of each sign-in by OpenID Connect.
create table atelier.openid_sign_ins (
  id text primary key,
  user_name text not null,
  -- The id of the provider's session, by which it announces a sign-out.
  sid text,
  -- Encrypted with the cluster key. With hundreds of groups it is too long for a cookie.
  id_token text not null,
  ends_at timestamptz not null
);

create index openid_sign_ins_by_sid on atelier.openid_sign_ins (sid);
create index openid_sign_ins_ending on atelier.openid_sign_ins (ends_at);
