// dead-letters: lists dead letters with their reasons, and redrives or drops them. A redrive or a drop says what it
// would do, and does it only with --yes. The gateway does the work, so that the audit log records it.
#include "commands/dead_letters.hpp"

#include "clients/json_api_client.hpp"
#include "clients/progress_line.hpp"
#include "commands/command.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <iomanip>
#include <map>
#include <sstream>
#include <thread>

namespace coursegate::ctl {

std::string resolve_queue_name(const std::string& word)
{
    const auto name = word.ends_with(".dead") ? word.substr(0, word.size() - 5) : word;
    std::string queue_names;
    for (const auto& queue : slices::full_topology().queues) {
        if (name == queue.name || name.ends_with("." + queue.name))
            return queue.name;
        queue_names += "\n  " + queue.name;
    }
    throw usage_error(fmt::format("unknown queue '{}'; available queues:{}", word, queue_names));
}

namespace {

constexpr std::chrono::seconds redrive_timeout{60};

std::size_t read_count_field(const nlohmann::json& response, const char* name)
{
    return response.at(name).get<std::size_t>();
}

// Parses a time as people write it: 14:05 (today), 2026-01-02 or 2026-01-02 14:05, in this machine's zone; or
// ISO 8601 with a zone.
std::string parse_time_option(const std::string& flag, const std::string& text)
{
    if (base::parse_iso8601(text).has_value())
        return text;
    const auto today = std::chrono::system_clock::to_time_t(base::now());
    for (const auto* const form : {"%Y-%m-%d %H:%M", "%Y-%m-%d", "%H:%M"}) {
        std::tm local{};
        localtime_r(&today, &local);
        local.tm_hour = local.tm_min = local.tm_sec = 0;
        std::istringstream in(text);
        if (in >> std::get_time(&local, form) && in.peek() == std::istringstream::traits_type::eof()) {
            local.tm_isdst = -1;
            return base::to_iso8601(base::time_point{std::chrono::seconds{std::mktime(&local)}});
        }
    }
    throw usage_error(
        fmt::format("{} must be a time such as 14:05 or 2026-01-02 14:05, not '{}'", flag, text));
}

// The filter flags, under the API's field names.
nlohmann::json filter_from_options(const arguments& args)
{
    nlohmann::json out = nlohmann::json::object();
    for (const auto& [flag, field] : std::map<std::string, std::string>{
             {"--id", "message_id"}, {"--cause", "reason_contains"}, {"--student", "student"}})
        if (args.has(flag))
            out[field] = args.value(flag);
    for (const std::string flag : {"from", "to"})
        if (args.has("--" + flag))
            out[flag] = parse_time_option("--" + flag, args.value("--" + flag));
    if (args.has("--course"))
        out["course"] = args.number("--course", 0, 1);
    return out;
}

std::string queue_api_path(const std::string& queue)
{
    return "/v1/dead-letters/" + base::percent_encode(queue);
}

nlohmann::json fetch_dead_letters(
    json_api& api, const std::string& queue, const nlohmann::json& filter, std::int64_t limit)
{
    auto path = fmt::format("{}?limit={}", queue_api_path(queue), limit);
    for (const auto& [name, value] : filter.items())
        path += "&" + name + "=" +
                base::percent_encode(value.is_string() ? value.get<std::string>() : value.dump());
    return api.get(path);
}

void print_causes(const nlohmann::json& found)
{
    for (const auto& cause : found.at("causes"))
        fmt::print(
            "    {:>5} × {}\n", read_count_field(cause, "messages"), cause.at("reason").get<std::string>());
}

// The gateway scans only as much of a very long queue as it has memory for.
void warn_if_truncated(const std::string& queue, const nlohmann::json& found)
{
    if (found.at("has_more").get<bool>())
        fmt::print("{} has more messages that were not scanned; they appear once these are removed\n", queue);
}

int list_queues(json_api& api, const std::string& queue, const nlohmann::json& filter, bool as_json)
{
    std::vector<std::string> queues;
    if (!queue.empty()) {
        queues.push_back(queue);
    }
    else {
        const auto parked = api.get("/v1/dead-letters");
        for (const auto& q : parked.at("queues"))
            queues.push_back(q["queue"].get<std::string>());
    }
    std::size_t total = 0;
    auto all = nlohmann::json::object();
    for (const auto& name : queues) {
        auto found = fetch_dead_letters(api, name, filter, /*limit=*/1);
        found.erase("messages");
        total += read_count_field(found, "found");
        if (read_count_field(found, "found") > 0 && !as_json) {
            fmt::print("{:<32} {}\n", name, read_count_field(found, "found"));
            print_causes(found);
        }
        if (!as_json)
            warn_if_truncated(name, found);
        all[name] = std::move(found);
    }
    if (as_json)
        fmt::print("{}\n", all.dump(2));
    else if (total == 0)
        fmt::print("no dead letters\n");
    else
        fmt::print("{} dead letters in total\n", total);
    return 0;
}

int print_messages(const nlohmann::json& found)
{
    for (const auto& message : found.at("messages")) {
        fmt::print("{}  {}\n", message["message_id"].get<std::string>(), message["type"].get<std::string>());
        for (const auto* const name : {"reason", "handler", "failed_at", "body"})
            fmt::print("  {:<9} {}\n", name, message[name].get<std::string>());
        if (message["already_processed"].get<bool>())
            fmt::print("  already processed\n");
    }
    fmt::print("{} of {} shown\n", found.at("messages").size(), read_count_field(found, "found"));
    return 0;
}

// Polls until each message is done or has failed again, for at most a minute. Messages that still wait for a
// retry then stay in their queue.
nlohmann::json wait_for_redrive(json_api& api, const std::string& path)
{
    progress line;
    const auto until = std::chrono::steady_clock::now() + redrive_timeout;
    for (;;) {
        const auto status = api.get(path + "?limit=1"); // the whole list may be long
        const auto in_queue = static_cast<std::int64_t>(read_count_field(status, "in_queue"));
        const auto finished = static_cast<std::int64_t>(
            read_count_field(status, "done") + read_count_field(status, "failed_again"));
        line.show("messages", finished, finished + in_queue);
        if (in_queue == 0 || std::chrono::steady_clock::now() > until)
            return api.get(path);
        std::this_thread::sleep_for(std::chrono::seconds(1));
    }
}

void print_redrive_result(const nlohmann::json& result, std::int64_t limit)
{
    fmt::print("{} processed, {} already processed, {} failed again, {} pending\n",
        read_count_field(result, "done"), read_count_field(result, "previously_processed"),
        read_count_field(result, "failed_again"), read_count_field(result, "in_queue"));
    for (const auto& message : result.at("messages")) {
        if (limit-- == 0) {
            fmt::print("  …\n");
            break;
        }
        auto outcome = message["outcome"].get<std::string>();
        std::replace(outcome.begin(), outcome.end(), '_', ' ');
        fmt::print("  {}  {}  {}\n", message["message_id"].get<std::string>(), outcome,
            message["reason"].get<std::string>());
    }
}

} // namespace

int run_dead_letters(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv,
        {"--id", "--cause", "--student", "--course", "--from", "--to", "--limit", "--reason"},
        {"--yes", "--dry-run", "--json"}};
    const auto& pos = args.positional();
    const auto subcommand = pos.empty() ? std::string() : pos[0];
    const bool is_write = subcommand == "redrive" || subcommand == "drop";
    if ((subcommand != "list" && subcommand != "show" && !is_write) || pos.size() > 2 ||
        (subcommand != "list" && pos.size() != 2))
        throw usage_error("expected list, show QUEUE, redrive QUEUE or drop QUEUE");
    const bool is_confirmed = is_write && args.has("--yes") && !args.has("--dry-run");
    if (is_confirmed && args.value("--reason").empty())
        throw usage_error("--reason is required for the audit log");
    const auto queue = pos.size() == 2 ? resolve_queue_name(pos[1]) : std::string();
    auto filter = filter_from_options(args);
    const auto limit = args.number("--limit", 20, 1);
    const auto gateway = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    env.throw_if_errors();
    json_api api{gateway, token};
    if (subcommand == "list")
        return list_queues(api, queue, filter, args.has("--json"));

    if (!is_confirmed) {
        if (is_write) { // a dry run checks that the token may change messages, and not just list them
            auto trial = filter;
            trial.update({{"reason", args.value("--reason", "dry run")}, {"dry_run", true}});
            api.post(queue_api_path(queue), trial);
        }
        const auto found = fetch_dead_letters(api, queue, filter, limit);
        if (args.has("--json")) {
            fmt::print("{}\n", found.dump(2));
            return 0;
        }
        if (subcommand == "show")
            return print_messages(found);
        if (subcommand == "redrive") {
            const auto already_processed = read_count_field(found, "already_processed");
            fmt::print("{} would be requeued to {}; skipped as already processed: {}\n",
                read_count_field(found, "found") - already_processed, queue, already_processed);
        }
        else
            fmt::print("{} in {} would be permanently deleted\n", read_count_field(found, "found"), queue);
        print_causes(found);
        warn_if_truncated(queue, found);
        fmt::print("nothing was changed; run again with --yes --reason TEXT to apply\n");
        return 0;
    }
    filter["reason"] = args.value("--reason");
    if (subcommand == "drop")
        filter["discard"] = true;
    auto result = api.post(queue_api_path(queue), filter);
    const auto first_response = result;
    if (subcommand == "redrive")
        result = wait_for_redrive(api, result.at("poll_path").get<std::string>());
    if (args.has("--json"))
        fmt::print("{}\n", result.dump(2));
    else if (subcommand == "drop")
        fmt::print("{} dropped\n", read_count_field(result, "discarded"));
    else
        print_redrive_result(result, limit);
    if (!args.has("--json"))
        warn_if_truncated(queue, first_response);
    return subcommand == "redrive" && read_count_field(result, "failed_again") > 0 ? 1 : 0;
}

} // namespace coursegate::ctl
