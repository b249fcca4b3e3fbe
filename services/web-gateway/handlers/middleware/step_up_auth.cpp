#include "handlers/middleware/step_up_auth.hpp"

#include "domain/sign_in/session.hpp"
#include "handlers/middleware/request_session.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view resume_cookie = "__Host-back";
constexpr std::chrono::minutes resume_cookie_ttl{15};
constexpr std::string_view staff_factor_setup_path = "/profile/second-factor?for=staff";
// Prefix of a saved request that needs a new sign-in, not a second factor.
constexpr char awaits_sign_in = '!';
constexpr std::size_t max_saved_request_bytes = 2600; // encrypted and in base64, it still fits a cookie

// The ciphertext is bound to the user id, so the next person who signs in with this browser can't open it.
std::string encrypt_saved_request(const gateway& app, const visitor& viewer, const std::string& saved_request)
{
    const auto owner = base::to_string(viewer.user_id);
    return base::to_base64(app.keys.encrypt({"cookie", resume_cookie, owner}, base::secret(saved_request)));
}

std::string decrypt_saved_request(const gateway& app, const http::request& request, const visitor& viewer)
{
    const auto header = request.headers.get("Cookie");
    const auto cookie = find_cookie(header.value_or(""), resume_cookie);
    const auto ciphertext = base::from_base64(cookie.value_or(""));
    if (!ciphertext.has_value())
        return {};
    const auto owner = base::to_string(viewer.user_id);
    const auto saved_request = app.keys.decrypt({"cookie", resume_cookie, owner}, *ciphertext);
    return saved_request.has_value() ? saved_request->expose() : std::string();
}

// The URL of a page, or the URL of a form followed by a newline and the form's body.
std::string serialize_request(const http::request& request, const std::string& restart_path)
{
    if (!restart_path.empty())
        return restart_path;
    if (is_safe_method(request))
        return request.target;
    const bool is_kept = is_form_type(request.headers.get("Content-Type").value_or("")) &&
                         request.target.size() + request.body.size() < max_saved_request_bytes;
    return is_kept ? request.target + "\n" + request.body : std::string(default_redirect_path);
}

bool is_sign_in_challenge(auth_challenge challenge)
{
    return challenge == auth_challenge::sign_in || challenge == auth_challenge::other_method;
}

std::string_view challenge_path(auth_challenge challenge)
{
    if (challenge == auth_challenge::second_factor_code)
        return "/login/second-factor";
    return challenge == auth_challenge::second_factor_setup ? staff_factor_setup_path
                                                            : "/login/reauthenticate";
}

} // namespace

void require_fresh_sign_in(const visitor& viewer, std::string restart_path)
{
    if (viewer.api_key_id || viewer.via_daemon)
        throw reauth_required(auth_challenge::sign_in);
    const auto challenge =
        challenge_for_security_change(viewer.auth, rights_of(viewer, right::member).is_staff());
    if (challenge != auth_challenge::none)
        throw reauth_required(challenge, std::move(restart_path));
}

bool needs_fresh_sign_in(const visitor& viewer)
{
    return is_sign_in_challenge(
        challenge_for_security_change(viewer.auth, rights_of(viewer, right::member).is_staff()));
}

void require_fresh_second_factor(const visitor& viewer)
{
    const auto& auth = viewer.auth;
    if (!auth.has_factor)
        throw reauth_required(auth_challenge::second_factor_setup);
    if (!auth.second_factor_verified_at || auth.now - *auth.second_factor_verified_at >= fresh_sign_in_window)
        throw reauth_required(auth_challenge::second_factor_code);
}

http::response redirect_to_reauth(
    const gateway& app, const http::request& request, const visitor& viewer, const reauth_required& required)
{
    auto out = http::response::redirect(std::string(challenge_path(required.challenge)));
    auto saved_request = serialize_request(request, required.restart_path);
    if (is_sign_in_challenge(required.challenge))
        saved_request.insert(saved_request.begin(), awaits_sign_in);
    // If the person was redirected to the second-factor setup and is now redirected again, keep the first destination.
    const bool is_in_progress =
        request.target == staff_factor_setup_path && !pending_resume_path(request).empty();
    if (saved_request.size() <= max_saved_request_bytes && !is_in_progress)
        out.headers.add(
            "Set-Cookie", format_set_cookie(resume_cookie, encrypt_saved_request(app, viewer, saved_request),
                              resume_cookie_ttl));
    return out;
}

std::string pending_resume_path(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    return find_cookie(header.value_or(""), resume_cookie) ? resume_path : std::string();
}

async::task<http::response> resume_after_reauth_page(
    gateway& app, http::request& request, const visitor& viewer)
{
    auto saved_request = decrypt_saved_request(app, request, viewer);
    if (saved_request.starts_with(awaits_sign_in)) {
        if (needs_fresh_sign_in(viewer)) // the saved request stays in its cookie for the next try
            co_return http::response::redirect("/login/reauthenticate?failed=late");
        saved_request.erase(0, 1);
    }
    const auto end = saved_request.find('\n');
    const auto target = safe_redirect_path(saved_request.substr(0, end));
    auto out = http::response::redirect(target);
    if (end != saved_request.npos && target == saved_request.substr(0, end)) {
        nlohmann::json data;
        data["target"] = target;
        data["filled_in"] = nlohmann::json::array();
        const auto form = http::query::parse(saved_request.substr(end + 1));
        for (const auto& [name, value] : form.all())
            if (name != "csrf")
                data["filled_in"].push_back({{"name", name}, {"value", value}});
        out = app.pages.render("resubmit_form", data, reader_of(viewer));
    }
    out.headers.add("Set-Cookie", format_expired_cookie(resume_cookie));
    co_return out;
}

} // namespace coursegate::web_gateway
