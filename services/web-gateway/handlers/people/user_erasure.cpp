#include "handlers/people/user_erasure.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/roles.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <map>

namespace coursegate::web_gateway {
namespace {

// What erasure does to each part of a person's data export. Other daemons erase their own data.
std::string_view describe_retention(const std::string& part)
{
    static const std::map<std::string, std::string_view> labels{
        {"enrollments", "retained while Stepik lists them"},
        {"progress", "retained while Stepik lists it"},
        {"grants", "revoked, including in Boomstream, and retained anonymously"},
        {"notifications_sent", "deleted within an hour"},
        {"requests", "retained for 30 days, with reasons removed"},
        {"audit", "retained with personal data removed"},
        {"user", "anonymized"},
        {"ends_of_access", "retained for a year under a hash of the identity"},
        {"closed_courses", "retained for a year under a hash of the identity, without the message"},
    };
    static constexpr std::string_view default_label =
        "deleted; legally required records are retained anonymously, and sanctions and used quotas for a year";
    const auto found = labels.find(part);
    return found == labels.end() ? default_label : found->second;
}

nlohmann::json stored_data_summary(const nlohmann::json& all)
{
    auto out = nlohmann::json::array();
    for (const auto& [part, data] : all.items())
        if (data.is_structured() && !data.empty())
            out.push_back({{"part", part}, {"rows", data.is_array() ? data.size() : 1},
                {"treatment", describe_retention(part)}});
    return out;
}

} // namespace

// One transaction. The other daemons get account_linked and delete their data. A repeated request does not
// find the person.
async::task<http::response> erase_user_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    const bool is_dry_run = body.optional_flag("dry_run").value_or(false);
    call.by.reason = body.reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_student(tx, scope_of(call.staff), id);
        if (is_only_admin(tx, id))
            throw request_error(error_kind::conflict, slug::forbidden,
                "This is the only admin. Add another admin first.", "id");
        if (contains_personal_data(tx, id, *call.by.reason))
            throw invalid("reason",
                "The reason is retained, so it must not contain the name or email address of the user.");
        nlohmann::json out{{"user_id", base::to_string(id)}, {"dry_run", is_dry_run}};
        out["stored_data"] = stored_data_summary(nlohmann::json::parse(export_personal_data(tx, id)));
        if (!is_dry_run) {
            queue_security_alert(tx, id, security_change::changed, msg("Your account was deleted"));
            delete_account(tx, call.by, id);
        }
        return json_response(200, out);
    });
}

} // namespace coursegate::web_gateway
