-- The sessions and jobs that have not ended, with each group of a role that their owner was in meanwhile.
create table atelier.role_work (
  id text not null,
  group_name text not null,
  primary key (id, group_name)
);
