-- What a node needs to replace the first server. Only root on the nodes can read or make the sealed text.
create table atelier.site (
  is_only boolean primary key default true check (is_only),
  sealed text not null
);
