-- Nodes before 0.4.0 do not work beside later ones. The name of this file keeps them from starting on this schema.

-- The protocol level of a node. It counts only while protocol_boot_id equals boot_id, because 0.4.0 writes neither column.
alter table atelier.nodes
  add column protocol_level integer,
  add column protocol_boot_id text;
