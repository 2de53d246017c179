-- What the owner wants sent at the end of the job, and whether its mails are in the queue.
alter table atelier.jobs add column notify jsonb, add column is_mailed boolean;

create index jobs_unmailed on atelier.jobs (ended_at) where notify is not null and is_mailed is null;

alter table atelier.schedules
  -- The last runs that have no job, newest first: when each was due, and why it did not start.
  add column skipped_runs jsonb not null default '[]',
  -- The outcome of the run about which the owner got the last mail.
  add column mailed_outcome text not null default 'succeeded';

-- The kinds of mail that the user has turned off.
alter table atelier.users add column muted_mail text[] not null default '{}';

alter table atelier.openid_users add column email text;

-- One row for each recipient, because a mail server may accept one and postpone another.
create table atelier.mail_deliveries (
  -- A hash of the occasion, so that all nodes together queue a mail once. It is also the Message-ID.
  id text primary key,
  user_name text not null,
  kind text not null,
  subject text not null,
  body text not null,
  -- Both are null for a mail to the user. Otherwise the reader gets the job's document.
  reader text,
  job text,
  -- The others are those of webhook_deliveries.
  state text not null default 'waiting' check (state in ('waiting', 'delivered', 'failed')),
  attempts integer not null default 0,
  tries jsonb not null default '[]',
  next_at timestamptz not null default now(),
  held_until timestamptz,
  created_at timestamptz not null default now()
);

create index mail_deliveries_due on atelier.mail_deliveries (next_at) where state = 'waiting';
create index mail_deliveries_of_user on atelier.mail_deliveries (user_name, created_at desc);
