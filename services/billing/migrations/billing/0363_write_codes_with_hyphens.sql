-- Why: a typed promo code now has a hyphen for every kind of dash, so stored codes need the same.

update codes c set code = plain.code
from (select distinct on (seller_id, 2) code_id, translate(code, '‐‑‒–—―−', '-------') as code, seller_id from codes
    order by seller_id, 2, codes.code ~ '[‐‑‒–—―−]', created_at) plain
where plain.code_id = c.code_id and plain.code <> c.code;
