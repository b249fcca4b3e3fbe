// A shop for tests: course 5 with the module 51 (lessons 501 and 502) and the module 52 (lesson 503), sold in several ways.
#pragma once

#include "storage/orders/orders.hpp"
#include "storage/payments.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <algorithm>
#include <map>
#include <stdexcept>
#include <string>

namespace coursegate::billing::tests {

// A staff member.
inline site::actor staff_actor()
{
    site::actor out;
    out.principal = "user/clara";
    return out;
}

class shop_fixture : public testkit::database
{
public:
    // One transaction, with the daemon's privileges.
    template <class F>
    auto transact(F body)
    {
        return billing_.transact(body);
    }

    shop_fixture()
    {
        sql("insert into billing.sellers (seller_id, name) values ('" + uuid_text(seller) +
            "', 'School');"
            "insert into billing.seller_courses (course_id, seller_id) values (5, '" +
            uuid_text(seller) +
            "');"
            "insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token)"
            " values ('" +
            uuid_text(account) + "', '" + uuid_text(seller) +
            "', 'transfer', '{}', '{RUB}', '3 days', 'x');"
            "insert into learning.stepik_modules (course_id, module_id, position, title)"
            " values (5, 51, 1, 'One'), (5, 52, 2, 'Two')");
        for (const auto* lesson : {"501, 51", "502, 51", "503, 52"})
            add_lesson(lesson);
        add_product("course", "'forever', null", 100000, "5, null, null");
        add_product("module", "'forever', null", 40000, "5, 51, null");
        add_product("lesson", "'forever', null", 10000, "5, null, 501");
        add_product("month", "'month', null", 30000, "5, null, null");
        add_product("week", "'days', 7", 5000, "5, 52, null");
        add_promo_code("TEN", "10, null, null", "10", 1);
        add_promo_code("FREE", "100, null, null", "5", 1);
        add_promo_code("LESS", "null, 2500, 'RUB'", "null", 3);
    }

    // "504, 52": its id and its module's.
    void add_lesson(const std::string& lesson_and_module)
    {
        sql("insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount, gradable_steps,"
            " first_seen_at) values (5, " +
            lesson_and_module + ", 1, 'Lesson', 1, 1, now())");
    }
    // `term_and_days` and `content` are SQL values: "'days', 7", and "course, module, lesson[, item]" (null: all).
    void add_product(const std::string& name, const std::string& term_and_days, std::int64_t price,
        const std::string& content)
    {
        const auto id = base::new_uuid();
        products[name] = id;
        sql("insert into billing.products (product_id, seller_id, title, term, days, state) values ('" +
            uuid_text(id) + "', '" + uuid_text(seller) + "', '" + name + "', " + term_and_days +
            ", 'on_sale');"
            "insert into billing.prices values ('" +
            uuid_text(id) + "', 'RUB', " + std::to_string(price) +
            ");"
            "insert into billing.product_contents values ('" +
            uuid_text(id) + "', " + content + ")");
    }
    // The discount is three SQL values: "10, null, null" or "null, 2500, 'RUB'". `max_uses` may be "null".
    void add_promo_code(const std::string& code, const std::string& percent_amount_currency,
        const std::string& max_uses, int max_per_person)
    {
        sql("insert into billing.promo_codes (code_id, seller_id, code, percent, amount, currency, max_redemptions, max_per_person)"
            " values (gen_random_uuid(), '" +
            uuid_text(seller) + "', '" + code + "', " + percent_amount_currency + ", " + max_uses + ", " +
            std::to_string(max_per_person) + ")");
    }
    base::uuid add_buyer()
    {
        const auto id = base::new_uuid();
        sql("insert into accounts.users (id, email, created_by) values ('" + uuid_text(id) + "', '" +
            uuid_text(id) + "@example.org', 'sign-in/google')");
        return id;
    }

    // Adds an author in whose time zone it is noon now, because waitlist offers pause during the author's night.
    void add_author_at_noon()
    {
        const auto id = "'" + uuid_text(add_buyer()) + "'";
        sql("insert into accounts.user_roles (user_id, role, course_id) values (" + id +
            ", 'author', 5);"
            "update accounts.users set time_zone = 'Etc/GMT' ||"
            " to_char(extract(hour from now() at time zone 'UTC') - 12, 'FMS90') where id = " +
            id);
    }

    order_input make_order_input(
        const base::uuid& buyer, const std::string& product, const std::string& code = "") const
    {
        order_input input;
        input.order_id = base::new_uuid();
        input.product_id = products.at(product);
        input.user_id = buyer;
        input.email = "buyer@example.org";
        input.code = code;
        return input;
    }
    placed_order try_place_order(const order_input& input)
    {
        return transact([&](db::transaction& tx) { return place_order(tx, input); });
    }
    order place_order_or_throw(
        const base::uuid& buyer, const std::string& product, const std::string& code = "")
    {
        const auto out = try_place_order(make_order_input(buyer, product, code));
        if (out.refusal)
            throw std::logic_error(
                product + " was refused: " + std::to_string(static_cast<int>(*out.refusal)));
        return out.order;
    }
    // Credits a payment of any amount. The same `object` is the same payment.
    void credit_test_payment(const base::uuid& order_id, std::int64_t parts, const std::string& object)
    {
        const untracked_payment untracked{order_id, account, object, {parts, currency::rub}};
        transact([&](db::transaction& tx) { credit_untracked_payment(tx, untracked); });
    }
    // Pays it once, in full.
    void pay_in_full(const order& order)
    {
        credit_test_payment(order.order_id, order.total.parts, uuid_text(order.order_id));
    }

    order reload_order(const order& order)
    {
        return transact([&](db::transaction& tx) { return find_order(tx, order.order_id).value(); });
    }
    order_state current_order_state(const order& order) { return reload_order(order).state; }

    // Moves all timestamps back by `interval`.
    void advance_time(const std::string& interval)
    {
        const std::map<std::string, std::string> times{
            {"orders",
                "created_at,expires_at,paid_at,begins_at,billing_cycle_anchor,ends_at,until,grace_until"},
            {"subscriptions", "paid_until,renews_at,retry_at,postponed_until"},
            {"entitlements", "since,until"}, {"promo_codes", "until"}, {"products", "until"},
            {"payments", "next_check_at,claimed_until,requested_at,succeeded_at"},
            {"refunds", "next_check_at,claimed_until,requested_at,decided_at,returned_at"}};
        for (const auto& [table, columns] : times) {
            std::string set;
            for (std::size_t from = 0; from < columns.size();) {
                const auto to = std::min(columns.find(',', from), columns.size());
                const auto column = columns.substr(from, to - from);
                set += (set.empty() ? "" : ", ") + column + " = " + column + " - interval '" + interval + "'";
                from = to + 1;
            }
            sql("update billing." + table + " set " + set);
        }
    }

    static std::string uuid_text(const base::uuid& id) { return base::to_string(id); }

    const base::uuid seller = base::new_uuid();
    const base::uuid account = base::new_uuid();
    std::map<std::string, base::uuid> products;

private:
    db::session billing_{settings_as("billing")};
};

} // namespace coursegate::billing::tests
