create table atelier.teams (
  -- Also the name of its folder.
  name text primary key,
  repairs integer not null default 0,
  -- The uid of the user whose repair has not finished.
  asker bigint,
  -- What the last finished order for the folder asked for, and its last report.
  tried text,
  report jsonb,
  -- Until then one node is changing the folder.
  held_until timestamptz
);

create table atelier.team_members (
  team text not null references atelier.teams on delete cascade,
  -- A user, or @ and the name of a group.
  user_name text not null,
  -- The uid or gid.
  id bigint not null,
  role text not null check (role in ('owner', 'editor', 'reader')),
  is_absent boolean not null default false,
  primary key (team, user_name)
);
