-- Why: a model that drafts a post about a product needs to know what the product's page says.

create view v_product_descriptions as
    select product_id, about from products;
