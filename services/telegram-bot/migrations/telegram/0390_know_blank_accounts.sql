-- Why: a person whose account a launch of the Mini App made, and who has nothing there yet, is a stranger to the bot.
-- Code before this migration still works: it adds a function and an index.

-- The gateway has the same rule (accounts.is_blank).
create function is_blank(person uuid) returns boolean language plpgsql stable as $$
begin
    if not exists (select from accounts.v_app_accounts where user_id = person) then
        return false;
    end if;
    return not exists (select from access.v_grants where user_id = person)
        and not exists (select from access.v_entitlements where user_id = person)
        and not exists (select from billing.v_bought_goods where user_id = person);
end $$;

create index star_payments_by_payer on star_payments (telegram_id);
