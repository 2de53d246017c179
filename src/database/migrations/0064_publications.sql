-- Publications, with their versions and the bytes of these.
create table atelier.publications (
  id text primary key,
  user_name text not null,
  name text not null,
  readers text[] not null default '{}',
  current_version text,
  next_version text,
  schedule text references atelier.schedules (id) on delete set null,
  schedule_shows_code boolean not null default false,
  followed_until timestamptz,
  closed_reason text,
  offered_to text,
  problem jsonb,
  crash jsonb,
  visits integer not null default 0,
  created_at timestamptz not null default now(),
  unique (user_name, name)
);
create index publications_by_schedule on atelier.publications (schedule) where schedule is not null;

create table atelier.publication_versions (
  id text primary key,
  publication text not null references atelier.publications (id) on delete cascade,
  number integer,
  content jsonb not null,
  files jsonb not null,
  bytes bigint not null,
  readers text[],
  scheduled_job text,
  created_at timestamptz not null default now(),
  unique (publication, number),
  unique (publication, scheduled_job)
);

create table atelier.publication_parts (
  version text not null references atelier.publication_versions (id) on delete cascade,
  position integer not null,
  content bytea not null,
  primary key (version, position)
);

create table atelier.publication_visits (
  key text primary key,
  visited_at timestamptz not null default now()
);
