-- The ids that Atelier has given to Linux accounts and groups. A row is never deleted, so no id is given out twice.
create table atelier.assignments (
  id integer primary key,
  -- Both names are null after the user was released or erased.
  user_name text unique,
  group_name text unique,
  home text,
  -- A hash of the person's identity. Null lets the next sign-in to this user have any identity.
  person text,
  check (user_name is null or group_name is null)
);
