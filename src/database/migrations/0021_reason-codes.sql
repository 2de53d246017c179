-- The codes of reason and stop_reason, each with the sentence that it belongs to; see src/database/stores/reason-codes.ts.
alter table atelier.sessions add column coded_reason jsonb, add column coded_stop_reason jsonb;
