-- Jobs can render Quarto and R Markdown documents. All rows pass the wider check, so it does not read them.
alter table atelier.jobs
  drop constraint jobs_kind_check,
  add constraint jobs_kind_check check (kind in ('r', 'python', 'shell', 'notebook', 'report', 'command')) not valid;
