// Tests the rules and signatures that need no database.
#include "domain/check_in/code_validation.hpp"
#include "domain/shows/show_validation.hpp"
#include "domain/shows/ticket_type_rules.hpp"
#include "domain/tickets/refund_terms.hpp"
#include "domain/tickets/ticket_code.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

#include <chrono>

namespace coursegate::box_office::tests {

TEST_CASE("show validation names the first invalid field", "[shows]")
{
    const struct
    {
        std::string field;
        void (*change)(show_input&);
    } cases[] = {
        {"none", [](show_input&) {}},
        {"title", [](show_input& input) { input.details.title = input.details.venue = ""; }},
        {"venue", [](show_input& input) { input.details.venue = ""; }},
        {"is_live", [](show_input& input) { input.details.is_live = true; }},
        {"ends_at", [](show_input& input) { input.details.ends_at = input.details.starts_at; }},
        {"ticket_types[0].amount", [](show_input& input) { input.ticket_types.clear(); }},
        {"ticket_types[1].title",
            [](show_input& input) { input.ticket_types.push_back(input.ticket_types[0]); }},
        {"ticket_types[0].currency", [](show_input& input) { input.ticket_types[0].currency = "XTR"; }},
        {"ticket_types[0].capacity", [](show_input& input) { input.ticket_types[0].capacity = 2; }},
        {"none", [](show_input& input) { input.ticket_types[0].capacity = 3; }},
    };
    const seat_counter three_taken = [](const auto&) { return 3; };
    for (const auto& test_case : cases) {
        show_input input;
        input.details.title = "Open evening";
        input.details.venue = "Main Street 1";
        input.details.time_zone = "Europe/Moscow";
        input.details.ends_at = input.details.starts_at + std::chrono::hours(2);
        input.ticket_types.push_back({.title = "Stalls", .currency = "RUB", .amount = 50000});
        test_case.change(input);
        std::string rejected = "none";
        try {
            normalize_show(input.details, false, {});
            normalize_ticket_types(input);
            merge_ticket_types(three_taken, input, {});
        }
        catch (const site::request_error& e) {
            rejected = e.field();
        }
        CHECK(rejected == test_case.field);
    }
}

TEST_CASE("a refund follows the schedule or needs the seller's approval", "[tickets]")
{
    const struct
    {
        const char* name;
        std::int64_t price;
        int percent;
        bool is_cancelled;
        std::int64_t refund;
        bool needs_approval;
    } cases[] = {
        {"a free ticket", 0, 0, false, 0, false},
        {"no schedule", 101, 0, false, 101, true},
        {"half is rounded up", 101, 50, false, 51, false},
        {"a cancelled show is never refunded in part", 101, 50, true, 101, true},
        {"a cancelled show with a full refund", 101, 100, true, 101, false},
    };
    for (const auto& test_case : cases) {
        INFO(test_case.name);
        ticket ticket;
        ticket.can_return = true;
        ticket.is_cancelled = test_case.is_cancelled;
        const refund_policy policy{/*is_per_ticket=*/true,
            {test_case.price, base::parse_currency("RUB").value()}, test_case.percent};
        const auto terms = calculate_refund_terms(ticket, policy, {});
        CHECK(terms.amount.parts == test_case.refund);
        CHECK(terms.needs_approval == test_case.needs_approval);
    }
}

TEST_CASE("only an unchanged code from an accepted key is authentic", "[tickets]")
{
    const base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    const auto key = generate_signing_key(keys, 1);
    ticket ticket;
    ticket.show_number = 7;
    const auto code = signed_ticket_code(keys, 1, key.encrypted_private_key, ticket);
    auto altered = decode_code_bytes(code);
    altered.at(9) = 1; // This byte is part of the ticket's number.

    const struct
    {
        const char* name;
        std::string code;
        public_key accepted;
        std::optional<scan_verdict> reason;
    } cases[] = {
        {"an authentic code", code, {1, key.public_bytes}, std::nullopt},
        {"a truncated code", code.substr(1), {1, key.public_bytes}, scan_verdict::garbage},
        {"an altered code", to_crockford(altered), {1, key.public_bytes}, scan_verdict::forged},
        {"another key", code, {1, generate_signing_key(keys, 1).public_bytes}, scan_verdict::forged},
        {"another key number", code, {2, key.public_bytes}, scan_verdict::forged},
    };
    for (const auto& c : cases) {
        INFO(c.name);
        CHECK(code_rejection_reason(c.code, {c.accepted}, ticket.show_number, {}) == c.reason);
    }
    CHECK_THROWS(signed_ticket_code(keys, 2, key.encrypted_private_key, ticket));
}

} // namespace coursegate::box_office::tests
