#include "allowlist.hpp"

#include "coursegate/base/text.hpp"

#include <map>
#include <string>

namespace coursegate::probe {
namespace {

// `list` has a space before and after each word.
bool list_contains(std::string_view list, std::string_view word)
{
    return word.find(' ') == word.npos && list.find(" " + base::to_lower(word) + " ") != list.npos;
}

} // namespace

bool is_known_word(std::string_view word)
{
    return list_contains(
        " a access access_expire access_restricted account action activation adaptive addbuyer added addmedia "
        "address allowed already an and another api apikey application are attempts authentication available bad be "
        "blocked buyer buyers by can cannot code config course course-grades courses create created "
        "credentials currency customer date delete deletebuyer deleted denied disabled do does duplicate "
        "duration email email-addresses empty error exceeded exist exists expected expired failed field "
        "filename filesize for forbidden format found has hash have id ids[] in incorrect info internal "
        "invalid invalid_client invalid_grant invalid_request invalid_scope is ismanual key lessons limit "
        "list listbuyers listmedia long many media members method missing must name no not oauth2 of on only "
        "or page parameter password past perform period permission plan ppv progresses project provided "
        "reached recovery request requests required seconds sections short stepics steps submissions subscription "
        "successfully supported tariff text the this throttled to token too type unauthorized "
        "unauthorized_client units unknown unsupported_grant_type updatebuyer updated used user valid value "
        "versions video was were with wrong you your ",
        word);
}

bool is_known_value(std::string_view field, std::string_view value)
{
    static const std::map<std::string, std::string_view> known{
        {"course_type", " basic premium enterprise paid "},
        {"format", " json "},
        {"grant_type", " client_credentials authorization_code refresh_token "},
        {"grading_policy", " no_deadlines halved linear "},
        {"instruction_type", " peer instructor "},
        {"is_teacher", " true false "},
        {"mediastatus", " done "},
        {"name",
            " text video choice number string matching sorting math free-answer fill-blanks table code sql "},
        {"needs_permission", " learn assist teach admin "},
        {"needs_plan", " pro premium enterprise "},
        {"order", " -last_viewed last_viewed desc "},
        {"page", " 1 2 "},
        {"scope", " read write "},
        {"status", " success failed ready preparing error correct wrong active "},
        {"subscription_type", " subscription password collection "},
        {"subscriptiontype", " subscription password collection "},
        {"token_type", " bearer "},
        {"type", " single group "},
        {"ver", " 1.0 1.1 1.2 "},
        {"version", " 1.0 1.1 1.2 "},
    };
    const auto values = known.find(base::to_lower(field));
    return values != known.end() && list_contains(values->second, value);
}

bool is_secret_field(std::string_view field)
{
    return list_contains(" requesturi downloadlink lti_secret_key reply dataset feedback ", field);
}

bool is_message_field(std::string_view field)
{
    return list_contains(" message detail error error_description ", field);
}

} // namespace coursegate::probe
