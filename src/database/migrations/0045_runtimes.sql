-- The programs with which the sessions of each build start, for hosts that lack them.
create table atelier.runtimes (
  id text primary key,
  archive bytea not null,
  used_at timestamptz not null default now()
);
