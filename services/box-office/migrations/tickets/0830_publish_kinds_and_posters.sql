-- Why: a post about a show names the price of its tickets, and is drawn on its poster.
-- Code before this migration still works: it adds views.

-- A kind's id is also the id of its product in billing.
create view v_show_kinds as
    select show_id, kind_id from kinds where is_on and not is_pass;

create view v_show_posters as
    select show_id, s.poster_id, p.jpeg from posters p join shows s using (show_id) where s.state <> 'draft';
