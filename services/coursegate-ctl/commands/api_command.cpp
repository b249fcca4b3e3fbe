#include "commands/api_command.hpp"

#include "clients/progress_line.hpp"
#include "domain/usage_parser.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/states.hpp"
#include "coursegate/events/enums.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <sstream>
#include <thread>

namespace coursegate::ctl {
namespace {

const std::vector<api_command> all_api_commands{
    {"users [WORDS] [--limit N]",
        "list users, newest first; WORDS is part of an email or name, or a Stepik ID",
        "GET /v1/users?q={words}", "users: email first_name last_name stepik_user_id telegram_username id"},
    {"users staff", "list staff and their roles", "GET /v1/roles", "roles: role course_id email given_at"},
    {"users add EMAIL [--first-name TEXT] [--last-name TEXT] [--stepik-user-id ID] [--phone TEXT] [--locale LANG]",
        "create an account; its sign-in code is shown once", "POST /v1/users"},
    {"users update USER [--email EMAIL] [--first-name TEXT] [--last-name TEXT] [--stepik-user-id ID] [--phone TEXT] "
     "[--reason TEXT]",
        "edit an account", "PATCH /v1/users/{user}"},
    {"users lessons USER", "list unlocked and locked lessons of a user, with reasons",
        "GET /v1/users/{user}/lessons", "courses.lessons: lesson_id state title sentence"},
    {"users add-role USER ROLE [--course ID] [--reason TEXT]",
        "assign a role: author (of a course), support, ops or admin",
        "PUT /v1/users/{user}/roles course_id={course}", "roles: role course_id"},
    {"users remove-role USER ROLE [--course ID] [--reason TEXT]", "remove a role",
        "DELETE /v1/users/{user}/roles?role={role}&course_id={course}", "roles: role course_id"},
    {"users rotate-code USER [--reason TEXT] [--yes]", "replace leaked video access codes of a user",
        "POST /v1/users/{user}/rotate-code"},
    {"users merge USER FROM --reason TEXT [--yes]", "merge the duplicate account FROM into USER",
        "POST /v1/users/{user}/merge"},
    {"users erase USER --reason TEXT [--yes]", "delete an account and its personal data; totals are kept",
        "DELETE /v1/users/{user}", "stored_data: part rows treatment"},
    {"reset-2fa USER --reason TEXT",
        "reset two-factor authentication for a user who lost their phone and recovery codes, and sign "
        "them out",
        "DELETE /v1/users/{user}/second-factor"},
    {"courses", "list courses and their health", "GET /v1/courses",
        "courses: course_id title state health.students health.last_good_sweep_at health.problems provider.problem"},
    {"courses sync COURSE [--reason TEXT]", "sync the progress of all students now",
        "POST /v1/courses/{course}/sweeps"},
    {"courses reconcile COURSE [--max-repairs N] [--reason TEXT] [--yes]",
        "compare grants with Boomstream buyers; --yes fixes mismatches, with at most N changes",
        "POST /v1/courses/{course}/audits"},
    {"courses pause COURSE", "pause syncing and unlocking for a course",
        "PUT /v1/courses/{course} state=paused"},
    {"courses resume COURSE", "resume a paused course", "PUT /v1/courses/{course} state=connected"},
    {"grants [USER] [--course ID] [--lesson ID] [--state STATE] [--limit N]",
        "list access grants, newest first", "GET /v1/grants",
        "grants: email course_id lesson_id state cause confirmed_at provider_reason"},
    {"grants unlock USER COURSE LESSON --reason TEXT [--message-to-student TEXT]",
        "unlock a lesson for a user manually", "POST /v1/grants"},
    {"grants lock USER COURSE LESSON --reason TEXT [--message-to-student TEXT]",
        "lock a lesson until it is unlocked manually", "POST /v1/revocations"},
    {"sync USER COURSE", "sync the progress of one student now", "POST /v1/syncs"},
    {"request ID", "show the status of an asynchronous request", "GET /v1/requests/{id}"},
    {"audit-log [--person TEXT] [--action TEXT] [--target TEXT] [--course ID] [--daemon NAME] [--limit N]",
        "show the audit log with the acting and reporting daemons, newest first", "GET /v1/audit-log",
        "rows: at actor via_daemon action target daemon reason"},
    {"orders [WORDS] [--state STATE] [--seller ID] [--limit N]",
        "list orders, newest first; WORDS is an order number, or part of an email or title",
        "GET /v1/orders?q={words}&seller_id={seller}",
        "orders: number state total.amount total.currency email title"},
    {"boomstream", "show whether Boomstream updates are paused, since when and by whom, and the backlog",
        "GET /v1/boomstream/write-pause"},
    {"signing-key list", "list certificate signing keys", "GET /v1/certificate-keys",
        "keys: number url created_at compromised_at"},
    {"signing-key rotate", "rotate the certificate signing key",
        "POST /v1/certificate-keys is_compromised=false"},
    {"signing-key revoke-all [--yes]", "revoke all signing keys and re-sign every certificate with a new key",
        "POST /v1/certificate-keys is_compromised=true"},
    {"boomstream pause --reason TEXT", "pause Boomstream updates for all courses; reads continue",
        "PUT /v1/boomstream/write-pause paused=true"},
    {"boomstream resume --reason TEXT", "resume Boomstream updates",
        "PUT /v1/boomstream/write-pause paused=false"},
};

constexpr auto poll_timeout = std::chrono::minutes(2);

using field_values = std::map<std::string, std::string>; // by field

struct api_request
{
    std::string method;
    std::string target;
    nlohmann::json body;
};

field_values parse_arguments(const usage& syntax, const arguments& args)
{
    field_values out;
    std::size_t position = 0;
    for (const auto& argument : syntax.args) {
        if (!argument.flag.empty() && args.has(argument.flag))
            out[argument.field] = args.value(argument.flag);
        else if (argument.flag.empty() && position < args.positional().size())
            out[argument.field] = args.positional()[position++];
        else if (argument.is_required)
            throw usage_error(
                "missing " + (argument.flag.empty() ? base::to_lower(argument.field) : argument.flag));
    }
    if (position < args.positional().size())
        throw usage_error(fmt::format("unexpected argument '{}'", args.positional()[position]));
    return out;
}

// Integers and booleans become JSON values, except in fields that the API takes as text.
nlohmann::json parse_field_value(const std::string& field, const std::string& text)
{
    const bool is_text = field == "phone" || field == "reason" || field == "message_to_student" ||
                         field == "from" || field.ends_with("_name");
    const auto value = is_text ? nlohmann::json() : nlohmann::json::parse(text, nullptr, false);
    return value.is_number_integer() || value.is_boolean() ? value : nlohmann::json(text);
}

// Replaces each {name} in `text` with its value from `all`, and removes that name from `unused_fields`.
std::string fill_placeholders(std::string text, const field_values& all, field_values& unused_fields)
{
    for (auto at = text.find('{'); at != text.npos; at = text.find('{', at)) {
        const auto end = text.find('}', at);
        const auto name = text.substr(at + 1, end - at - 1);
        const auto found = all.find(name);
        const auto value = found == all.end() ? std::string() : found->second;
        text.replace(at, end - at + 1, value);
        at += value.size();
        unused_fields.erase(name);
    }
    return text;
}

api_request build_request(const api_command& command, const field_values& all)
{
    api_request out;
    auto unused_fields = all;
    field_values encoded;
    for (const auto& [name, text] : all)
        encoded[name] = base::percent_encode(text);
    std::istringstream parts(command.request);
    std::string part;
    parts >> out.method >> part;
    out.target = fill_placeholders(part, encoded, unused_fields);
    while (parts >> part) {
        const auto equals = part.find('=');
        const auto name = part.substr(0, equals);
        if (const auto value = fill_placeholders(part.substr(equals + 1), all, unused_fields); !value.empty())
            out.body[name] = parse_field_value(name, value);
    }
    for (const auto& [name, text] : unused_fields)
        if (out.method == "GET")
            out.target += (out.target.contains('?') ? "&" : "?") + name + "=" + encoded[name];
        else
            out.body[name] = parse_field_value(name, text);
    return out;
}

std::string format_cell(const nlohmann::json& value)
{
    if (value.empty() || value == "")
        return "–";
    if (value.is_string())
        return value.get<std::string>();
    if (!value.is_array())
        return value.dump();
    std::string out;
    for (const auto& element : value)
        out += (out.empty() ? "" : " ") + format_cell(element);
    return out;
}

std::string to_json_pointer(std::string dotted)
{
    std::replace(dotted.begin(), dotted.end(), '.', '/');
    return "/" + dotted;
}

// "courses.lessons": all lessons of all courses.
void collect_rows(const nlohmann::json& from, const std::string& path, std::vector<nlohmann::json>& out)
{
    if (from.is_array())
        for (const auto& element : from)
            collect_rows(element, path, out);
    else if (path.empty())
        out.push_back(from);
    else if (const auto dot = std::min(path.find('.'), path.size()); from.contains(path.substr(0, dot)))
        collect_rows(from[path.substr(0, dot)], dot == path.size() ? "" : path.substr(dot + 1), out);
}

// Counts UTF-8 characters by skipping continuation bytes.
std::size_t character_count(const std::string& text)
{
    return static_cast<std::size_t>(
        std::count_if(text.begin(), text.end(), [](unsigned char c) { return (c & 0xC0U) != 0x80U; }));
}

void print_rows(const nlohmann::json& response, const std::string& rows)
{
    const auto colon = rows.find(':');
    std::vector<nlohmann::json> found;
    collect_rows(response, rows.substr(0, colon), found);
    std::vector<std::string> lines(found.size());
    std::istringstream names(rows.substr(colon + 1));
    for (std::string name; names >> name;) {
        const nlohmann::json::json_pointer pointer(to_json_pointer(name));
        std::size_t width = 0;
        for (const auto& line : lines)
            width = std::max(width, character_count(line));
        for (std::size_t i = 0; i < found.size(); ++i) {
            if (width > 0)
                lines[i] += std::string(width + 2 - character_count(lines[i]), ' ');
            lines[i] += found[i].contains(pointer) ? format_cell(found[i][pointer]) : "–";
        }
    }
    for (const auto& line : lines)
        fmt::print("{}\n", line);
    if (lines.empty())
        fmt::print("none\n");
}

void print_all_fields(const nlohmann::json& response)
{
    const auto flat = response.flatten(); // named: a temporary would die before the first iteration
    for (const auto& [name, value] : flat.items())
        if (const auto text = format_cell(value); text != "–") {
            auto label = name.substr(std::min<std::size_t>(1, name.size()));
            std::replace(label.begin(), label.end(), '/', '.');
            fmt::print("{:<20} {}\n", label, text);
        }
    if (response.empty())
        fmt::print("done\n");
}

// Returns nullopt if the response describes something other than a request.
std::optional<courses::request_state> request_state_of(const nlohmann::json& response)
{
    return base::find_enum<courses::request_state>(response.value("state", ""));
}

// A failed reconciliation reports the same `outcome` as a failed sync, so one enum reads both.
bool has_failed(const nlohmann::json& response)
{
    const auto outcome = response.value("outcome", nlohmann::json());
    return request_state_of(response) == courses::request_state::refused ||
           (outcome.is_string() && base::find_enum<events::sync_outcome>(outcome.get<std::string>()) ==
                                       events::sync_outcome::failed);
}

bool is_in_progress(const nlohmann::json& response)
{
    const auto state = request_state_of(response);
    return state && !courses::is_finished(*state);
}

// Polls another daemon's work until it is done or postponed, or `poll_timeout` runs out. Ctrl-C ends the polling,
// not the work.
nlohmann::json poll_until_done(json_api& api, const std::string& path)
{
    const auto ends_at = std::chrono::steady_clock::now() + poll_timeout;
    progress line;
    for (;;) {
        auto response = api.get(path);
        const auto state = response.value("state", "");
        const auto detail = response.value("detail", nlohmann::json());
        // A `detail` means that the daemon has postponed the request, and says why.
        const bool is_deferred = detail.is_string() && detail != "";
        if (!is_in_progress(response) || is_deferred || std::chrono::steady_clock::now() > ends_at)
            return response;
        line.show(response.contains("pages_done") ? "pages" : state,
            response.value("pages_done", std::int64_t{0}), response.value("pages_expected", std::int64_t{0}));
        std::this_thread::sleep_for(std::chrono::milliseconds(300));
    }
}

// A disabled module has no routes, so a 404 names the module that serves the path.
nlohmann::json call_route(
    json_api& api, const std::string& method, const std::string& target, const nlohmann::json* body)
try {
    return api.call(method, target, body);
}
catch (const call_failed& error) {
    const auto has_path = [&](const auto& route) { return route.path == target.substr(0, target.find('?')); };
    for (const auto& slice : slices::all())
        if (error.status == 404 && slice.is_module && std::ranges::any_of(slice.routes, has_path))
            throw call_failed(
                fmt::format("{}\nThis command requires the module {}.", error.what(), slice.service),
                error.status);
    throw;
}

int run_api_command(
    const api_command& command, runtime::environment& env, const std::vector<std::string>& argv)
{
    const auto syntax = parse_usage(command.usage);
    const bool is_write = !command.request.starts_with("GET ");
    std::vector<std::string> value_options, switches{"--json"};
    for (const auto& argument : syntax.args)
        if (!argument.flag.empty())
            (argument.is_switch ? switches : value_options).push_back(argument.flag);
    const bool is_irreversible = std::find(switches.begin(), switches.end(), "--yes") != switches.end();
    if (is_write)
        switches.emplace_back("--dry-run");
    const arguments args{argv, value_options, switches};
    auto all = parse_arguments(syntax, args);
    all.erase("yes");
    const auto url = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    env.throw_if_errors();
    json_api api{url, token};
    for (const auto* const person : {"user", "from"})
        if (all.contains(person))
            all[person] = resolve_user(api, all[person], is_write ? match_mode::exact : match_mode::partial);

    auto request = build_request(command, all);
    const bool is_dry_run = args.has("--dry-run") || (is_irreversible && !args.has("--yes"));
    if (is_write)
        request.body["dry_run"] = is_dry_run;
    auto response = call_route(api, request.method, request.target, is_write ? &request.body : nullptr);
    if (response.contains("poll_path"))
        response = poll_until_done(api, response["poll_path"].get<std::string>());
    if (const auto id = response.value("request_id", nlohmann::json());
        id.is_string() && is_in_progress(response))
        fmt::print(stderr, "still in progress; check its status with coursegate-ctl request {}\n",
            id.get<std::string>());

    if (args.has("--json"))
        fmt::print("{}\n", response.dump(2));
    else if (response.contains("changes"))
        print_changes(response);
    else if (!command.rows.empty())
        print_rows(response, command.rows);
    else
        print_all_fields(response);
    if (is_write && is_dry_run)
        fmt::print(
            stderr, "nothing was changed{}\n", is_irreversible ? "; run again with --yes to apply" : "");
    return has_failed(response) ? 1 : 0;
}

} // namespace

std::vector<command> api_commands()
{
    std::vector<command> out;
    for (const auto& command : all_api_commands)
        out.push_back({parse_usage(command.usage).name,
            command.usage + (command.request.starts_with("GET ") ? " [--json]" : " [--dry-run] [--json]"),
            command.description, [&command](runtime::environment& env, const std::vector<std::string>& argv) {
                return run_api_command(command, env, argv);
            }});
    return out;
}

std::string resolve_user(json_api& api, const std::string& user, match_mode mode)
{
    if (base::parse_uuid(user).has_value())
        return user;
    const auto find = [&](const char* path_prefix) {
        return api.get(path_prefix + base::percent_encode(user))["users"];
    };
    const bool is_number = !user.empty() && user.find_first_not_of("0123456789") == user.npos;
    const bool is_exact = is_number || user.find('@') != user.npos;
    const auto found = find(is_number  ? "/v1/users?stepik_user_id="
                            : is_exact ? "/v1/users?email="
                                       : "/v1/users?limit=5&q=");
    if (found.size() == 1 && (is_exact || mode == match_mode::partial))
        return found[0]["id"].get<std::string>();
    std::string candidates;
    for (const auto& candidate : found)
        candidates += fmt::format("\n  {}  {} {}", candidate["id"].get<std::string>(),
            candidate["email"].get<std::string>(), candidate["first_name"].get<std::string>());
    throw call_failed(found.empty() ? fmt::format("no user matches '{}'", user)
                      : found.size() == 1
                          ? fmt::format("specify the full email address or ID of the user:{}", candidates)
                          : fmt::format("'{}' matches several users:{}", user, candidates),
        404);
}

void print_changes(const nlohmann::json& response)
{
    for (const auto& change : response["changes"]) {
        fmt::print("{} {}\n", change["action"].get<std::string>(), change["target"].get<std::string>());
        const auto& before = change["before"];
        if (change["after"].is_object())
            for (const auto& [name, value] : change["after"].items())
                if (const auto old =
                        before.is_object() ? before.value(name, nlohmann::json()) : nlohmann::json();
                    old != value)
                    fmt::print("    {}: {} → {}\n", name, format_cell(old), format_cell(value));
    }
}

} // namespace coursegate::ctl
