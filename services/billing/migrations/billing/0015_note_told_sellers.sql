-- Why: the seller's notice is written when the order is paid, and the queue billing.sales goes. The column shows which orders
-- code before this migration has paid, whose notices may have gone with that queue (storage/sale_notices.hpp).
-- Code before this migration still works: it leaves the column false.

alter table orders add column seller_told boolean not null default false;
