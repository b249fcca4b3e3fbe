-- The indexes of the staff's search.

select set_config('search_path', 'tickets, public, ' || quote_ident(n.nspname), true)
  from pg_extension e join pg_namespace n on n.oid = e.extnamespace where e.extname = 'pg_trgm';

create index tickets_by_name on tickets using gin (name_search_key gin_trgm_ops);
create index tickets_by_number_text on tickets ((number::text));
