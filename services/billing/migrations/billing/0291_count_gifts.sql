-- Why: a seller's gifts of a day are counted, among any number of orders.
-- Code before this migration still works: it adds an index.

create index orders_given on orders (seller_id, created_at) where given_by is not null;
