-- Pages in the staff's search (libs/slices/README.md).

create or replace view v_staff_pages as select '/admin/automated-messages' as path, 'Automated messages' as page_name;
