-- Why: staff see who has come to a show.

-- Each valid ticket, and when a door first let it in.
create view attendances as
    select t.ticket_id, t.number, t.show_id, t.holder_id, t.holder_name, k.title as kind, k.amount = 0 as is_free,
        (select min(scanned_at) from scans where ticket_id = t.ticket_id and is_let_in) as came_at
    from tickets t join kinds k using (kind_id) where t.state = 'valid';
