-- Counts the drains, retirements and undrains of a node, so that a late request cannot undo a later one.
alter table atelier.nodes add column drain_version integer not null default 0;
