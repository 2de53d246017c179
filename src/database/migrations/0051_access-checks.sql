-- Until when an erasure of the user counts as running. Another one waits for it.
alter table atelier.users add column erasing_until timestamptz;

-- Repeats the access check of a request, and fails if the user's credentials have been revoked since. Null checks nothing.
-- Until the transaction ends, a lock, rename, release or erasure of the user waits. Other updates of the row do not.
create function atelier.require_access(checked jsonb) returns boolean language plpgsql volatile as $$
begin
  if checked is null then
    return true;
  end if;
  perform from atelier.users where user_name = checked ->> 'user' for key share;
  -- A second statement, which sees the change that the first has waited for. Nodes know the time only to a millisecond.
  if exists (select from atelier.users where user_name = checked ->> 'user'
             and revoked_at > coalesce((checked ->> 'revokedAt')::timestamptz, '-infinity') + interval '1 millisecond') then
    raise exception 'the access of the user has ended' using errcode = 'AT001';
  end if;
  return true;
end
$$;
