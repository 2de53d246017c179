-- When the earlier owner of a released name last used it. It is set until the name's home is known to be a new one.
alter table atelier.users add column former_used_at timestamptz;

-- Confirmations without a lasting refresh token end sooner. Those that exist get a week from now.
alter table atelier.users add column confirmation_grace_until timestamptz;
update atelier.users set confirmation_grace_until = now() + interval '7 days', version = version + 1
where confirmed_at is not null;
