// move-in: imports users and videos of the legacy system, through the same API that authors use.
//
// It is idempotent: a user whose email exists only gets missing fields and the end of access; a lesson that has
// a video keeps it. After an interruption, run it again.
#include "commands/command.hpp"

#include "clients/json_api_client.hpp"
#include "clients/legacy_export.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/courses/states.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <thread>

namespace coursegate::ctl {
namespace {

constexpr std::size_t import_batch_size = 2500; // an import takes up to 10,000 rows and 1 MB

// API: ImportOutcome.
BOOST_DEFINE_ENUM_CLASS(import_outcome, new_, created, unchanged, to_update, updated, refused)
BOOST_DEFINE_ENUM_CLASS(access_effect, gains, keeps, loses, stays_ended, overridden)
BOOST_DEFINE_ENUM_CLASS(media_outcome, added, changed, unchanged, refused)
BOOST_DEFINE_ENUM_CLASS(course_owner_role, admin, author) // the roles that may have courses

// nullopt: the response has no such field, or another word in it.
template <base::described_enum E>
std::optional<E> enum_field(const nlohmann::json& object, const char* name)
{
    return base::find_enum<E>(object.value(name, ""));
}

std::string read_text_file(const std::string& path)
{
    std::ifstream in{path, std::ios::binary};
    if (!in)
        throw std::runtime_error(path + " cannot be read");
    return {std::istreambuf_iterator<char>(in), {}};
}

std::string quote_csv_cell(const std::string& text)
{
    std::string out = "\"";
    for (const char c : text)
        if (c == '"')
            out += "\"\"";
        else
            out += c == '\n' || c == '\r' ? ' ' : c; // one line per person
    return out + '"';
}

struct user_import_options
{
    std::optional<std::int64_t> course_id;
    bool trusts_ids = false;
    bool should_apply = false;
};

constexpr std::size_t first_user_line = 2; // the first line has the names of the columns

nlohmann::json import_request(std::span<const legacy_user> people, const user_import_options& options)
{
    std::string table = "email,first_name,last_name,stepik_user_id,phone,boom_code\n";
    auto rows = nlohmann::json::array();
    for (const auto& person : people) {
        table += fmt::format("{},{},{},{},{},{}\n", quote_csv_cell(person.email),
            quote_csv_cell(person.first_name), quote_csv_cell(person.last_name),
            quote_csv_cell(person.stepik_user_id), quote_csv_cell(person.phone), quote_csv_cell(person.code));
        nlohmann::json row{
            {"line", first_user_line + rows.size()}, {"has_ended", !person.access.end_reason.empty()}};
        if (!person.access.last_day.empty())
            row["last_day"] = person.access.last_day;
        if (options.trusts_ids && !person.telegram_id.empty())
            row["telegram_id"] = std::stoll(person.telegram_id);
        if (options.trusts_ids && !person.google_sub.empty())
            row["google_sub"] = person.google_sub;
        rows.push_back(std::move(row));
    }
    nlohmann::json out{{"table", table}, {"file_name", "legacy system"}, {"legacy", {{"rows", rows}}}};
    if (options.course_id)
        out["legacy"]["course_id"] = *options.course_id;
    return out;
}

// What the operator should know about a row of the preview; empty for an ordinary one.
std::string row_remark(const nlohmann::json& row, const legacy_user& person)
{
    if (enum_field<import_outcome>(row, "outcome") == import_outcome::refused)
        return row["message"].get<std::string>() +
               (person.access.is_limited() ? " The end of access is NOT imported." : "");
    const auto effect = enum_field<access_effect>(row, "access_effect");
    if (effect == access_effect::overridden)
        return "keeps what staff have decided here, which differs from the dump";
    if (!person.access.end_reason.empty())
        return (effect == access_effect::loses ? "loses access: " : "stays without access: ") +
               person.access.end_reason;
    if (!person.access.last_day.empty())
        return "has access until " + person.access.last_day;
    if (effect == access_effect::gains && person.code.empty())
        return "gains access, but had no code in the legacy system";
    const auto& updated_fields = row["updated_fields"];
    return std::find(updated_fields.begin(), updated_fields.end(), "access_until") == updated_fields.end()
               ? ""
               : "no longer has an end of access";
}

// Prints the remarks, and adds each row's outcome, effect on access and identities to `counts`.
void report_rows(json_api& gateway, const std::string& path, std::span<const legacy_user> people,
    std::map<std::string, int>& counts)
{
    for (std::string cursor;;) {
        const auto page = gateway.get(path + "/rows?limit=500" + cursor);
        for (const auto& row : page["rows"]) {
            const auto& person = people[row["line"].get<std::size_t>() - first_user_line];
            const auto left_out = enum_field<import_outcome>(row, "outcome") == import_outcome::refused
                                      ? ""
                                      : row.value("message", "");
            for (const auto& remark : {row_remark(row, person), left_out})
                if (!remark.empty())
                    fmt::print("  {} ({}): {}\n", person.row, row["email"].get<std::string>(), remark);
            ++counts[row["outcome"].get<std::string>()];
            ++counts[row.value("access_effect", "")];
            for (const auto& provider : row.value("identities", std::vector<std::string>()))
                ++counts[provider];
        }
        if (page["next_cursor"].is_null())
            return;
        cursor = "&cursor=" + page["next_cursor"].get<std::string>();
    }
}

void print_unenforced_limits(std::span<const legacy_user> people)
{
    for (const auto& person : people)
        if (person.access.is_limited() && person.stepik_user_id.empty())
            fmt::print(
                "warning: {} ({}) has no Stepik ID, so the end of access does not apply to an account with another email\n",
                person.row, person.email);
    if (std::ranges::any_of(people, [](const auto& p) { return p.access.is_limited(); }))
        fmt::print("warning: buyers that the legacy system created at Boomstream keep their own end dates\n");
}

// Once it has started, an import has the states of a request.
bool is_import_done(const nlohmann::json& response)
{
    return base::find_enum<courses::request_state>(response.value("state", "")) ==
           courses::request_state::done;
}

void import_users(json_api& gateway, std::span<const legacy_user> people, const user_import_options& options)
{
    std::map<std::string, int> counts;
    int created = 0, updated = 0;
    fmt::print("users to check:\n");
    for (std::size_t from = 0; from < people.size(); from += import_batch_size) {
        const auto batch = people.subspan(from, std::min(import_batch_size, people.size() - from));
        const auto preview = gateway.post("/v1/imports", import_request(batch, options));
        const auto path = "/v1/imports/" + preview["import_id"].get<std::string>();
        report_rows(gateway, path, batch, counts);
        if (!options.should_apply || (preview["new"] == 0 && preview["to_update"] == 0))
            continue;
        auto result = gateway.post(path + "/start", nlohmann::json::object());
        for (; !is_import_done(result); result = gateway.get(path))
            std::this_thread::sleep_for(std::chrono::milliseconds(500));
        if (result["refused"] != preview["refused"])
            throw std::runtime_error("some accounts changed during the import: run the command again");
        created += result["created"].get<int>();
        updated += result["updated"].get<int>();
    }
    fmt::print("users: {} new, {} to update, {} unchanged, {} rejected\n", counts["new"], counts["to_update"],
        counts["unchanged"], counts["refused"]);
    if (options.should_apply)
        fmt::print("  {} created, {} updated\n", created, updated);
    if (options.course_id)
        fmt::print("access: {} gain, {} lose, {} keep, {} stay without, {} as staff have decided\n",
            counts["gains"], counts["loses"], counts["keeps"], counts["stays_ended"], counts["overridden"]);
    print_unenforced_limits(people);
    if (options.trusts_ids)
        fmt::print(
            "verified IDs of new accounts: {} Telegram, {} Google\n", counts["telegram"], counts["google"]);
    else
        fmt::print("Telegram and Google IDs are not imported without --verified-ids\n");
}

void import_videos(
    json_api& gateway, const std::string& course, const std::vector<legacy_video>& videos, bool should_apply)
{
    auto rows = nlohmann::json::array();
    for (const auto& v : videos)
        rows.push_back({{"lesson_id", v.lesson_id}, {"part", v.part}, {"boom_media", v.code}});
    const auto path = "/v1/courses/" + base::percent_encode(course) + "/media";
    const auto plan = gateway.post(path, {{"rows", rows}, {"dry_run", true}});
    auto added = nlohmann::json::array();
    // Lessons that already have a different video. The dump's other parts would not fit it, and are skipped.
    std::set<nlohmann::json> with_other_video;
    for (const auto& r : plan["rows"])
        if (enum_field<media_outcome>(r, "outcome") == media_outcome::changed)
            with_other_video.insert(rows[r["row"].get<std::size_t>()]["lesson_id"]);
    for (const auto& planned : plan["rows"]) {
        const auto& row = rows[planned["row"].get<std::size_t>()];
        const auto outcome = enum_field<media_outcome>(planned, "outcome");
        const bool has_another = with_other_video.contains(row["lesson_id"]);
        if (outcome == media_outcome::added && !has_another)
            added.push_back(row);
        else if (outcome != media_outcome::unchanged)
            fmt::print("  {}, part {} of lesson {}: {}\n", row["boom_media"].get<std::string>(),
                row["part"].get<int>(), row["lesson_id"].get<std::int64_t>(),
                has_another ? "the lesson already has a different video, which is kept"
                            : planned["message"].get<std::string>());
    }
    fmt::print("videos: {} new, {} unchanged, {} skipped\n", added.size(), plan["unchanged"].get<int>(),
        rows.size() - added.size() - plan["unchanged"].get<std::size_t>());
    if (should_apply && !added.empty())
        gateway.post(path, {{"rows", added}, {"reason", "imported from the legacy system"}});
}

std::string find_author(json_api gateway, const std::string& email)
{
    const auto existing = gateway.get("/v1/users?email=" + base::percent_encode(email))["users"];
    if (existing.empty())
        throw call_failed("no user has the email " + email, 404);
    auto id = existing[0]["id"].get<std::string>();
    const auto roles = gateway.get("/v1/users/" + id + "/roles")["roles"];
    for (const auto& role : roles)
        if (enum_field<course_owner_role>(role, "role"))
            return id;
    throw usage_error(email + " is not an author or admin");
}

} // namespace

int run_legacy_import(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {"--as", "--course", "--menu"}, {"--yes", "--dry-run", "--verified-ids"}};
    const bool should_apply = args.has("--yes") && !args.has("--dry-run");
    if (args.positional().size() != 1 || !args.has("--as"))
        throw usage_error(
            "expected a dump file and --as with the email of the author or admin who will own the students");
    const auto url = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    env.throw_if_errors();
    const auto old = parse_legacy_export(read_text_file(args.positional()[0]),
        args.has("--menu") ? read_text_file(args.value("--menu")) : "",
        base::to_iso8601(base::now()).substr(0, 10));
    if (!old.videos.empty() && !args.has("--course"))
        throw usage_error("the dump contains videos: specify their Stepik course ID with --course");
    if (!args.has("--course") &&
        std::ranges::any_of(old.people, [](const auto& p) { return p.access.is_limited(); }))
        throw usage_error(
            "the dump limits the access of some users: specify their Stepik course ID with --course");

    json_api gateway{url, token, find_author(json_api{url, token}, args.value("--as"))};
    user_import_options options{
        .course_id = std::nullopt, .trusts_ids = args.has("--verified-ids"), .should_apply = should_apply};
    if (args.has("--course"))
        options.course_id =
            gateway.get("/v1/courses/" + base::percent_encode(args.value("--course")))["course_id"]
                .get<std::int64_t>();
    fmt::print("skipped:\n");
    for (const auto& skipped : old.skipped)
        fmt::print("  {}\n", skipped);
    import_users(gateway, old.people, options); // first, so that no new video is granted past an expiry
    if (!old.videos.empty())
        import_videos(gateway, args.value("--course"), old.videos, should_apply);
    if (!should_apply)
        fmt::print("\nNothing was changed. Run again with --yes to apply.\n");
    return 0;
}

} // namespace coursegate::ctl
