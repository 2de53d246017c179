alter table atelier.users
  -- When Atelier lost the refresh token without learning whether the user has left. A later confirmation ends the doubt.
  add column doubted_at timestamptz,
  -- Whether the provider has sent a back-channel logout since the last renewal began.
  add column is_logged_out boolean not null default false;
