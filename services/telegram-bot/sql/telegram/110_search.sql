-- Pages in the staff's search (docs/reference/extending.md).

create or replace view v_staff_pages as select '/admin/automated-messages' as path, 'Automated messages' as page_name;
