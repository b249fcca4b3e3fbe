// probe: runs the account compatibility test of libs/probe. It needs no installation.
#include "commands/command.hpp"
#include "commands/prompt.hpp"

#include "storage/probe_results.hpp"

#include "coursegate/input/email.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/url_ids.hpp"
#include "coursegate/probe/probe.hpp"
#include "coursegate/runtime/settings.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <fmt/format.h>

#include <unistd.h>

#include <atomic>
#include <csignal>
#include <fstream>

namespace coursegate::ctl {
namespace {

std::atomic<bool> is_probe_cancelled = false;

// The first signal lets the probe clean up, and the second ends the process. Without SA_RESTART, a signal also ends
// the wait for a reply.
void cancel_on_signals()
{
    struct sigaction action = {};
    action.sa_handler = [](int) { is_probe_cancelled = true; };
    action.sa_flags = static_cast<int>(SA_RESETHAND);
    for (const int number : {SIGINT, SIGTERM, SIGHUP})
        ::sigaction(number, &action, nullptr);
}

std::string ask_or_cancel(const std::string& question)
{
    try {
        return ask("\n" + question, "");
    }
    catch (const std::runtime_error&) {
        is_probe_cancelled = true;
        return {};
    }
}

// Keys come from the environment, because other users of the machine can read a command line.
probe::settings read_probe_settings(runtime::environment& env, const arguments& args)
{
    probe::settings settings;
    settings.stepik_url = env.url("STEPIK_URL", "base URL of Stepik", "https://stepik.org");
    settings.boomstream_url = env.url("BOOMSTREAM_URL", "base URL of Boomstream", "https://boomstream.com");
    settings.player_url =
        env.url("BOOMSTREAM_PLAY_URL", "base URL of the video player", "https://play.boomstream.com");
    settings.site_url = env.url("APP_URL", "public URL of the site", "");
    settings.stepik_calls_per_second =
        env.number("STEPIK_REQUESTS_PER_SECOND", "maximum Stepik requests per second", 0.1, 100'000, 2);
    settings.client_id =
        env.text("STEPIK_CLIENT_ID", "client ID of the Stepik application for the course", "");
    settings.client_secret = env.secret("STEPIK_CLIENT_SECRET", "client secret of that application", false);
    settings.api_key = env.secret("BOOMSTREAM_API_KEY", "API key of the Boomstream project", false);
    settings.subscription =
        env.text("BOOMSTREAM_SUBSCRIPTION", "Boomstream subscription code of the course", "");
    settings.sign_in_client_id =
        env.text("STEPIK_LOGIN_CLIENT_ID", "client ID of the Stepik sign-in application", "");
    settings.sign_in_client_secret =
        env.secret("STEPIK_LOGIN_CLIENT_SECRET", "client secret of that application", false);
    settings.course_id = args.number("--course", 0, 1);
    settings.student_email = args.value("--learner");
    settings.videos = args.values("--video");
    settings.may_write = args.has("--yes");
    settings.max_pass_delay = std::chrono::seconds(
        std::min<std::int64_t>(args.number("--max-delay", settings.max_pass_delay.count(), 1), 3600));
    settings.is_cancelled = [] { return is_probe_cancelled.load(); };
    if (args.has("--person"))
        settings.ask = ask_or_cancel;
    return settings;
}

void ask_for_missing_settings(probe::settings& settings)
{
    const auto reply = [](const std::string& question) { return input::normalize_ascii(ask(question, "")); };
    if (settings.course_id == 0)
        settings.course_id =
            arguments({"--course", reply("Stepik course ID")}, {"--course"}, {}).number("--course", 0, 1);
    if (settings.client_id.empty())
        settings.client_id = reply("Stepik client ID");
    if (settings.client_secret.empty())
        settings.client_secret = base::secret(reply("Client secret"));
    if (settings.api_key.empty())
        settings.api_key = base::secret(reply("Boomstream API key"));
    if (settings.student_email.empty())
        settings.student_email = reply("Email of a test student enrolled in the course (optional)");
    while (settings.videos.size() < 2) {
        auto video = reply(fmt::format(
            "Code of spare video {} of 2 (leave empty for read-only checks)", settings.videos.size() + 1));
        if (video.empty()) {
            settings.videos.clear();
            return;
        }
        settings.videos.push_back(std::move(video));
    }
    settings.may_write =
        reply(
            "The probe will create two subscriptions named CG-test-… with these videos and a few test\n"
            "buyers, then delete them. Until then, the videos require an access code. Enter yes to allow this") ==
        "yes";
}

void validate_probe_settings(probe::settings& settings)
{
    if (settings.course_id == 0)
        throw usage_error("--course is missing");
    for (const auto& [name, is_missing] : {std::pair{"STEPIK_CLIENT_ID", settings.client_id.empty()},
             {"STEPIK_CLIENT_SECRET", settings.client_secret.empty()},
             {"BOOMSTREAM_API_KEY", settings.api_key.empty()}})
        if (is_missing)
            throw usage_error(fmt::format("{} is missing", name));
    for (auto& video : settings.videos) {
        const auto code = input::parse_media_code(video).value;
        if (!code.has_value())
            throw usage_error("--video must be a video URL or a code of 8 letters and digits");
        video = *code;
    }
    if ((settings.may_write || !settings.videos.empty()) &&
        (settings.videos.size() != 2 || settings.videos[0] == settings.videos[1]))
        throw usage_error("--video must be given twice, with different videos");
    if (settings.student_email.empty())
        return;
    const auto email = input::parse_email(settings.student_email).value;
    if (!email.has_value())
        throw usage_error("--learner must be an email address");
    settings.student_email = *email;
}

void print_verdicts(const probe::result& found)
{
    using probe::verdict;
    for (const auto& assumption : probe::assumptions()) {
        const auto verdict = found.summary.verdict_of(assumption.id);
        const auto* word = verdict == verdict::holds   ? "holds"
                           : verdict == verdict::fails ? "fails"
                                                       : "not tested";
        auto line = fmt::format("{:<4}{:<11} {}", assumption.id, word, assumption.claim);
        if (const auto& detail = found.details.find(assumption.id)->second; !detail.empty())
            line += " [" + detail + "]";
        fmt::print("{}{}\n", line, verdict == verdict::fails ? fmt::format(" {}", assumption.advice) : "");
    }
    fmt::print("\n{}\n", format_probe_summary(found.summary));
}

// Returns the status of the course's player; nullopt without an installation that has the course. An installation is
// optional, so its absence or outage does not fail the command.
std::optional<faults::player_status> record_verdicts(
    const base::secret& database_url, std::int64_t course_id, const probe::summary& summary)
{
    if (database_url.empty() || is_probe_cancelled)
        return std::nullopt;
    db::settings owner;
    owner.url = database_url;
    owner.application_name = "coursegate-ctl";
    try {
        db::session session{owner};
        const auto player = save_probe_result(session, course_id, summary);
        if (player)
            fmt::print("doctor and the course page now show this result.\n");
        return player;
    }
    catch (const std::exception& error) {
        fmt::print("The result was not saved for doctor and the course page: {}\n", error.what());
    }
    return std::nullopt;
}

std::string_view describe_playback(std::optional<faults::player_status> player)
{
    switch (player.value_or(faults::player_status::unconfirmed)) {
    case faults::player_status::unconfirmed:
        return "Playback has not been heard. Connect the course, and preview a video on the site.";
    case faults::player_status::reporting:
        return "Playback has been heard on the site.";
    case faults::player_status::silent:
        return "Playback has not been heard, although the author has seen a video play.";
    }
    return {};
}

} // namespace

int run_probe(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{
        argv, {"--course", "--video", "--learner", "--max-delay", "--report"}, {"--yes", "--person"}};
    if (!args.positional().empty())
        throw usage_error("takes no positional arguments");
    auto settings = read_probe_settings(env, args);
    const auto database_url =
        env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner", false);
    http::set_default_proxies(runtime::read_outbound_proxies(env));
    env.throw_if_errors();
    if (::isatty(STDIN_FILENO) != 0 && !args.has("--yes"))
        ask_for_missing_settings(settings);
    validate_probe_settings(settings);
    const auto path = args.value("--report", "coursegate-probe.json");
    std::ofstream report(path);
    if (!report)
        throw usage_error("--report: " + path + " cannot be written");

    cancel_on_signals();
    fmt::print(
        "Testing course {}. This takes about a minute; Ctrl-C cleans up and stops.\n", settings.course_id);
    std::fflush(stdout);
    boost::asio::io_context loop;
    auto running = boost::asio::co_spawn(loop, probe::run(settings), boost::asio::use_future);
    loop.run();
    const auto found = running.get();

    fmt::print("\n");
    print_verdicts(found);
    const auto player = record_verdicts(database_url, settings.course_id, found.summary);
    fmt::print("{}\n", describe_playback(player));
    if (!(report << probe::with_player_status(found.report, player ? base::name_of(*player) : "",
                        player == faults::player_status::reporting)
                 << std::flush))
        throw std::runtime_error(path + " cannot be written");
    fmt::print("The redacted report is in {}. It was not sent anywhere.\n", path);
    return found.summary.is_good() && !is_probe_cancelled ? 0 : 3; // the same code as `doctor`
}

} // namespace coursegate::ctl
