-- Pages in the staff's search (docs/reference/extending.md).

create or replace view v_staff_pages as
    select '/admin/homework/packages' as path, 'Packages' as page_name
    union all select '/admin/homework/workers', 'Reviewers' as page_name;
