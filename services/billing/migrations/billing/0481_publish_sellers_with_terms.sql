-- Why: the foot of every page leads to the seller's offer, refund terms and privacy policy.
-- Code before this migration still works: it only adds a view.

create view v_sellers_with_terms as select distinct seller_id from seller_terms;
