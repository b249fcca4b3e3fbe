#include "domain/buyer_audit.hpp"

#include "domain/grant_enums.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::boomstream_grant;

namespace {

local_buyer make_local_buyer(const char* hash, buyer_state state = buyer_state::live, bool is_settled = true)
{
    local_buyer buyer;
    buyer.buyer_id = base::new_uuid();
    buyer.user_id = base::new_uuid();
    buyer.hash = base::secret(hash);
    buyer.state = state;
    buyer.is_settled = is_settled;
    buyer.ends_at = no_expiry_date();
    buyer.max_activations = 20;
    return buyer;
}

listed_buyer make_listed_buyer(
    const char* hash, std::optional<base::time_point> ends = no_expiry_date(), std::optional<int> left = 20)
{
    listed_buyer buyer;
    buyer.hash = base::secret(hash);
    buyer.email = "somebody@example.org";
    buyer.ends_at = ends;
    buyer.activations_left = left;
    return buyer;
}

// A "!" after the kind marks a finding that the audit can repair.
std::vector<std::string> finding_kinds(const std::vector<finding>& all)
{
    std::vector<std::string> out;
    for (const auto& f : all)
        out.push_back(std::string(base::name_of(f.kind)) + (f.can_repair ? "!" : ""));
    return out;
}

using strings = std::vector<std::string>;

} // namespace

TEST_CASE("nothing differs when both sides have the same buyers")
{
    CHECK(compare_buyers({make_local_buyer("111111111"), make_local_buyer("222222222")},
        {make_listed_buyer("222222222"), make_listed_buyer("111111111", std::nullopt)})
            .empty());
}

TEST_CASE("a buyer missing at Boomstream is reported")
{
    CHECK(finding_kinds(compare_buyers({make_local_buyer("111111111")}, {})) == strings{"missing!"});
}

TEST_CASE("a change in flight is not a difference")
{
    CHECK(compare_buyers({make_local_buyer("111111111", buyer_state::live, /*is_settled=*/false),
                             make_local_buyer("222222222", buyer_state::requested),
                             make_local_buyer("333333333", buyer_state::closing)},
        {make_listed_buyer("222222222"), make_listed_buyer("333333333")})
            .empty());
    CHECK(compare_buyers({make_local_buyer("111111111", buyer_state::gone, /*is_settled=*/false)},
        {make_listed_buyer("111111111")})
            .empty());
}

TEST_CASE("extra buyers: ours are deleted again, external ones are ignored")
{
    CHECK(finding_kinds(compare_buyers({make_local_buyer("111111111", buyer_state::gone)},
              {make_listed_buyer("111111111")})) == strings{"extra!"});
    const auto unknown = compare_buyers({}, {make_listed_buyer("999999999")});
    CHECK(finding_kinds(unknown) == strings{"extra"});
    CHECK(unknown[0].email == "somebody@example.org");
    CHECK_FALSE(unknown[0].buyer_id);
    CHECK(finding_kinds(compare_buyers({make_local_buyer("111111111")},
              {make_listed_buyer("111111111"), make_listed_buyer("111111111")})) == strings{"extra"});
}

TEST_CASE("a buyer recreated with the same code is not extra")
{
    CHECK(compare_buyers({make_local_buyer("111111111", buyer_state::gone), make_local_buyer("111111111")},
        {make_listed_buyer("111111111")})
            .empty());
    CHECK(compare_buyers({make_local_buyer("111111111"), make_local_buyer("111111111", buyer_state::gone)},
        {make_listed_buyer("111111111")})
            .empty());
}

TEST_CASE("an earlier expiry is wrong, a later one is not")
{
    const auto early = compare_buyers({make_local_buyer("111111111")},
        {make_listed_buyer("111111111", parse_moscow_time("2026-01-01").value())});
    CHECK(finding_kinds(early) == strings{"wrong_expiry!"});
    CHECK(early[0].detail.contains("2026-01-01 23:59:59"));
    CHECK(compare_buyers({make_local_buyer("111111111")},
        {make_listed_buyer("111111111", no_expiry_date() + std::chrono::hours(10))})
            .empty());
    CHECK(compare_buyers({make_local_buyer("111111111")},
        {make_listed_buyer("111111111", no_expiry_date() - std::chrono::seconds(1))})
            .empty());
}

TEST_CASE("no activations left is reported, not repaired")
{
    CHECK(finding_kinds(compare_buyers({make_local_buyer("111111111")},
              {make_listed_buyer("111111111", no_expiry_date(), 0)})) == strings{"used_up"});
    auto fresh = make_local_buyer("111111111");
    fresh.max_activations = 0; // it started with 0
    CHECK(compare_buyers({fresh}, {make_listed_buyer("111111111", no_expiry_date(), 0)}).empty());
}

TEST_CASE("no finding shows a code")
{
    const auto all =
        compare_buyers({make_local_buyer("111111111"), make_local_buyer("222222222", buyer_state::gone),
                           make_local_buyer("333333333")},
            {make_listed_buyer("222222222"),
                make_listed_buyer("333333333", parse_moscow_time("2026-01-01").value(), 0),
                make_listed_buyer("444444444")});
    CHECK(all.size() == 5);
    for (const auto& f : all)
        for (const auto* code : {"111111111", "222222222", "333333333", "444444444"})
            CHECK((f.detail + f.email).find(code) == std::string::npos);
}
