-- The indexes of the staff's search.

select set_config('search_path', 'rewards, public, ' || quote_ident(n.nspname), true)
  from pg_extension e join pg_namespace n on n.oid = e.extnamespace where e.extname = 'pg_trgm';

create index certificates_by_upper_code on certificates (upper(code));
create index certificates_by_name on certificates using gin (name_search_key gin_trgm_ops);
create index certificate_versions_by_name on certificate_versions using gin (name_search_key gin_trgm_ops);
