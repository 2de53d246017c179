-- The start of the last lock that was lifted. It tells a node whether a missing lock was lifted or lost in a failover.
alter table atelier.users add column ended_lock timestamptz;

-- A trigger, because nodes of the previous version lift locks too.
create function atelier.note_ended_lock() returns trigger language plpgsql as $$
begin
  new.ended_lock := old.locked_at;
  return new;
end
$$;

create trigger note_ended_lock before update of locked_at on atelier.users
  for each row when (old.locked_at is not null and new.locked_at is null) execute function atelier.note_ended_lock();
