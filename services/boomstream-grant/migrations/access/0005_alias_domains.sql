-- The domain of a buyer's generated address (domain/synthetic_emails.hpp). It is stored, because the site's URL may
-- change. Empty: that of the student's own address. Null: no call has decided it yet.
alter table buyers add column alias_domain text;

update buyers
set alias_domain = 'coursegate.invalid'
where uses_alias_email and state <> 'pending';
