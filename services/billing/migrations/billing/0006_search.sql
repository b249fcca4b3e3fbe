-- The indexes of the staff's search.

select set_config('search_path', 'billing, public, ' || quote_ident(n.nspname), true)
  from pg_extension e join pg_namespace n on n.oid = e.extnamespace where e.extname = 'pg_trgm';

-- An address has one spelling, so this stands in for accounts.search_key(), which would slow down every order.
create function email_search_key(email text) returns text language sql immutable parallel safe
return ' ' || replace(lower(email), '''', '') || ' ';

create index orders_by_email_part on orders using gin (email_search_key(email) gin_trgm_ops);
create index orders_by_number_text on orders ((number::text));
create index orders_by_product on orders (product_id, number desc);
create index orders_by_code on orders (code_id, number desc) where code_id is not null;
create index payments_by_object on payments (provider_object_id) where provider_object_id is not null;
create index refunds_by_object on refunds (provider_object_id) where provider_object_id is not null;
