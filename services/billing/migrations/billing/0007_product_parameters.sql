-- These functions named a product's ID `has_product_sources`. `create or replace` cannot rename a parameter.

drop function if exists product_unlock_mode;
drop function if exists goods_status;
drop function if exists product_goods;
drop function if exists quantity_limit;
drop function if exists product_pricing;
drop function if exists product_listing;
drop function if exists current_contents;
