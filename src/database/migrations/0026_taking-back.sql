-- The sessions that were removed after their end. A missing row alone proves nothing, because a database can lose rows.
create table atelier.removed_sessions (
  id text primary key,
  epoch integer not null,
  removed_at timestamptz not null default now()
);

create index removed_sessions_by_age on atelier.removed_sessions (removed_at);

-- A trigger, so that nodes of the previous version also record their removals.
create function atelier.note_removed_session() returns trigger language plpgsql as $$
begin
  insert into atelier.removed_sessions (id, epoch) values (old.id, old.epoch)
  on conflict (id) do update set epoch = greatest(removed_sessions.epoch, excluded.epoch), removed_at = excluded.removed_at;
  return null;
end
$$;

create trigger note_removed_session after delete on atelier.sessions for each row
  when (old.state in ('Stopped', 'Failed')) execute function atelier.note_removed_session();

insert into atelier.removed_sessions (id, epoch)
select session, max(epoch) from atelier.session_history
where not exists (select from atelier.sessions where sessions.id = session) group by session;

-- A run that is taken back keeps its start, from which its maximum duration counts.
create or replace function atelier.note_session_times() returns trigger language plpgsql as $$
begin
  if new.epoch <> old.epoch then
    if new.begun_at is not distinct from old.begun_at then
      new.begun_at := pg_catalog.now();
    end if;
    new.active_at := null;
  end if;
  if new.state = 'Active' and new.active_at is null then
    new.active_at := pg_catalog.now();
  end if;
  return new;
end
$$;

-- Changes with every event that can lose commits: a failover, a restart of the server, and a restore.
create function atelier.incarnation() returns text language sql stable as $$
  select extract(epoch from pg_catalog.pg_postmaster_start_time())::text || '/' || 'atelier.nodes'::regclass::oid::text
$$;

-- The incarnation in which the node has last taken back the jobs of its Launcher; null if it never did.
alter table atelier.nodes add column checked_in text;
