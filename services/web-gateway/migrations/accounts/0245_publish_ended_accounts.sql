-- Why: every slice learns in the same way who has left and who had two accounts (libs/runtime, accounts.hpp).
-- Code before this migration still works: it adds a view.

create view v_ended_accounts as
    select id as user_id, joined_to, deleted_at as ended_at from users where deleted_at is not null;
