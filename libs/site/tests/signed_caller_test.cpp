#include "coursegate/site/signed_caller.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/replay_guard.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::site;
using namespace std::chrono_literals;

namespace {

const base::secret signing_token{"gateway-and-webhook-sender-know-this"};
const base::time_point noon{1'800'000'000s};
const signed_request post{"POST", "/admin/webhooks?page=2", "name=a&csrf=b"};

caller caller_to_sign()
{
    caller out;
    out.viewer.user_id = base::parse_uuid("018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f").value();
    out.viewer.session_id = base::parse_uuid("018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90").value();
    out.viewer.email = "anna@example.org";
    out.viewer.first_name = "Анна";
    out.viewer.language = "uk";
    out.viewer.time_zone = "Europe/Kyiv";
    out.viewer.csrf = "0123abcd";
    out.viewer.roles = {"student", "author"};
    out.viewer.authors_of = {247644, 300001};
    out.viewer.scopes = {"courses"};
    out.viewer.api_key_id = base::parse_uuid("018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e91").value();
    out.viewer.via_daemon = "telegram-bot";
    out.viewer.on_behalf_of = "boris@example.org";
    out.viewer.auth = {site::sign_in_kind::password, noon - 5min, noon - 4min, true, noon};
    out.address = "203.0.113.7";
    out.request_id = "r-1";
    return out;
}

std::string sample_signed_header()
{
    static const auto header = sign_caller(signing_token, post, caller_to_sign(), noon);
    return header;
}

bool is_accepted(const signed_request& request, const std::string& header, base::time_point now = noon)
{
    return read_caller(signing_token, request, header, now).has_value();
}

} // namespace

TEST_CASE("a signed caller carries everything that pages and permissions need")
{
    const auto read = read_caller(signing_token, post, sample_signed_header(), noon + 59s);
    REQUIRE(read);
    // Signed again it is the same word for word: nothing was lost on the way.
    CHECK(sign_caller(signing_token, post, *read, noon) == sample_signed_header());
    CHECK(read->viewer.email == "anna@example.org");
    CHECK(read->viewer.first_name == "Анна");
    CHECK(read->viewer.auth.signed_in_by == site::sign_in_kind::password);
    CHECK(read->viewer.auth.signed_in_at == noon - 5min);
    CHECK(read->address == "203.0.113.7");
    CHECK(rights_of(read->viewer).can_edit(247644));
    CHECK_FALSE(rights_of(read->viewer).can_edit(1));
}

TEST_CASE("a tampered caller header is rejected")
{
    const auto header = sample_signed_header();
    const auto dot = header.find('.');
    const auto payload = nlohmann::json::parse(base::from_base64(header.substr(0, dot)).value());
    const auto changed = [&](nlohmann::json all) { return base::to_base64(all.dump()) + header.substr(dot); };
    CHECK(payload.size() == 5);
    for (const auto& [name, value] : payload.items()) {
        auto other = payload;
        other[name] = "x";
        INFO(name);
        CHECK_FALSE(is_accepted(post, changed(other)));
    }
    for (const auto& [name, value] : payload["who"].items()) {
        auto other = payload;
        other["who"].erase(name);
        INFO(name);
        CHECK_FALSE(is_accepted(post, changed(other)));
    }
    for (const auto* broken : {"", ".", "x", "a.b"})
        CHECK_FALSE(is_accepted(post, broken));
    CHECK_FALSE(is_accepted(post, header.substr(0, header.size() - 1)));
    CHECK_FALSE(read_caller(base::secret("another daemon's"), post, header, noon));
    CHECK_FALSE(
        read_caller(base::secret(), post, sign_caller(base::secret(), post, caller_to_sign(), noon), noon));
}

TEST_CASE("a signature for one request is invalid for any other")
{
    CHECK(is_accepted(post, sample_signed_header()));
    CHECK_FALSE(is_accepted({"DELETE", post.target, post.body}, sample_signed_header()));
    CHECK_FALSE(is_accepted({post.method, "/admin/webhooks?page=3", post.body}, sample_signed_header()));
    CHECK_FALSE(is_accepted({post.method, post.target, "name=b&csrf=b"}, sample_signed_header()));
    CHECK_FALSE(is_accepted({post.method, post.target, ""}, sample_signed_header()));
}

TEST_CASE("a signature is good for a minute, whichever clock is ahead")
{
    CHECK(is_accepted(post, sample_signed_header(), noon + 60s));
    CHECK(is_accepted(post, sample_signed_header(), noon - 60s));
    CHECK_FALSE(is_accepted(post, sample_signed_header(), noon + 61s));
    CHECK_FALSE(is_accepted(post, sample_signed_header(), noon - 61s));
}

TEST_CASE("a signature is accepted once during its lifetime, and not after a restart")
{
    replay_guard guard(noon);
    CHECK(guard.is_first_use(sample_signed_header(), noon, noon));
    CHECK(guard.is_first_use(sample_signed_header() + "x", noon, noon + 1s));
    CHECK_FALSE(guard.is_first_use(sample_signed_header(), noon, noon + 60s));
    // Forgotten: read_caller() refuses it by now.
    CHECK(guard.is_first_use(sample_signed_header(), noon, noon + 63s));
    CHECK_FALSE(replay_guard(noon + 1s).is_first_use(sample_signed_header(), noon, noon + 2s));
}
