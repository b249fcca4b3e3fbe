// demo: seeds a new system with the sandbox's sample course, simulates students passing lessons, and prints each
// grant. Repeatable: each run creates new students and leaves the rest unchanged.
#include "commands/demo.hpp"

#include "commands/command.hpp"

#include "clients/json_api_client.hpp"
#include "commands/grant_output.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/runtime/modules_setting.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <mutex>
#include <numeric>
#include <thread>

namespace coursegate::ctl {
namespace {

constexpr std::int64_t sample_course = 247644;
constexpr std::int64_t author_course_id = 300001;
constexpr const char* sample_template = "01900000-0000-7000-8000-000000247644";
constexpr std::int64_t first_guest = 900'000'201;
constexpr std::int64_t telegram_offset =
    6'000'000'000; // the sandbox's Telegram ID is the Stepik ID plus this
constexpr auto demo_timeout = std::chrono::seconds(60);
constexpr auto pass_interval = std::chrono::milliseconds(100);

struct student
{
    std::int64_t stepik_id = 0;
    std::string user_id;
};

// Polls until `check` returns a value. Throws call_failed with the last error after demo_timeout.
template <class F>
auto wait_for(const std::string& description, F check)
{
    const auto ends_at = std::chrono::steady_clock::now() + demo_timeout;
    std::string last = "no result yet";
    for (;;) {
        try {
            if (auto found = check())
                return *found;
        }
        catch (const call_failed& error) {
            last = error.what();
        }
        if (std::chrono::steady_clock::now() > ends_at)
            throw call_failed(fmt::format("{} timed out after {} s; last status: {}", description,
                                  demo_timeout.count(), last),
                0);
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
}

// Waits until stepik-sync has read the course, and returns its lessons that have tasks, in order.
std::vector<std::int64_t> wait_for_structure(json_api& gateway, display_names& names)
{
    const auto course = wait_for("syncing the course structure", [&]() -> std::optional<nlohmann::json> {
        auto response = gateway.get(fmt::format("/v1/courses/{}", sample_course));
        if (response["modules"].empty())
            return std::nullopt;
        return response;
    });
    std::vector<std::int64_t> gradable;
    for (const auto& module : course["modules"])
        for (const auto& lesson : module["lessons"]) {
            const auto id = lesson["lesson_id"].get<std::int64_t>();
            names.lessons[id] = lesson["title"].get<std::string>();
            if (lesson["gradable_steps"].get<int>() > 0)
                gradable.push_back(id);
        }
    return gradable;
}

// Attaches a video to every lesson. All share one subscription of type single, so each code opens one video.
void attach_videos(json_api& sandbox, json_api& gateway)
{
    const auto listed = sandbox.get("/control/subscriptions");
    auto rows = nlohmann::json::array();
    for (const auto& lesson : listed["lessons"])
        rows.push_back({{"lesson_id", lesson["lesson"]}, {"part", 1}, {"boom_media", lesson["media"]},
            {"subscription_code", "SBXVIDEO"}});
    gateway.post(fmt::format("/v1/courses/{}/media", sample_course), {{"rows", rows}});
}

// Finds or creates the account of a user of the sandbox's Stepik, and links it to Telegram as the bot does:
// by a phone number, which is set only for that moment.
std::string find_or_create_account(
    json_api& gateway, const nlohmann::json& person, const std::string& language)
{
    const auto email = person["email"].get<std::string>();
    const auto existing = gateway.get("/v1/users?email=" + base::percent_encode(email));
    if (!existing["users"].empty())
        return existing["users"][0]["id"].get<std::string>();
    const auto number = person["user"].get<std::int64_t>();
    const auto phone = fmt::format("+38050{:07}", number % 10'000'000);
    const auto user = gateway.post(
        "/v1/users", {{"email", email}, {"stepik_user_id", number}, {"first_name", person["first_name"]},
                         {"last_name", person["last_name"]}, {"locale", language}, {"phone", phone}});
    auto id = user["id"].get<std::string>();
    gateway.post("/v1/telegram-links", {{"telegram_id", number + telegram_offset}, {"phone", phone}});
    const nlohmann::json no_phone{{"phone", nullptr}};
    gateway.call("PATCH", "/v1/users/" + id, &no_phone);
    return id;
}

std::vector<student> enrol_demo_students(json_api& sandbox, json_api& gateway, std::int64_t count,
    const std::string& language, display_names& names)
{
    std::vector<student> out;
    auto student_list = nlohmann::json::array();
    for (const auto id : new_student_ids(base::now(), count))
        student_list.push_back({{"user", id}}); // names and emails follow from the id
    const auto created =
        sandbox.post("/control/students", {{"course", sample_course}, {"list", student_list}});
    for (const auto& student : created["students"]) {
        out.push_back(
            {student["user"].get<std::int64_t>(), find_or_create_account(gateway, student, language)});
        names.students[out.back().user_id] =
            student["first_name"].get<std::string>() + " " + student["last_name"].get<std::string>();
    }
    return out;
}

// Creates people for visitors of the demo: the author of the course; Ann, who has passed some lessons; and a second,
// unconnected and free course with its own students. All have the same ids and emails in each run.
void create_demo_users(json_api& sandbox, json_api& gateway, const std::string& language)
{
    const auto author = find_or_create_account(
        gateway, sandbox.get(fmt::format("/control/courses/{}", sample_course))["author"], language);
    for (const auto course : {sample_course, author_course_id})
        gateway.put("/v1/users/" + author + "/roles", {{"role", "author"}, {"course_id", course}});

    nlohmann::json ann{{"user", first_guest}, {"first_name", "Ann"}, {"last_name", "Example"}};
    ann["email"] = "ann@example.org";
    ann["passed_lessons"] = 3;
    // The canary student, whose path services/monitor tests again and again. As a teacher, the canary is not
    // counted in any statistics.
    const nlohmann::json canary{{"user", first_guest + 99}, {"first_name", "Canary"},
        {"last_name", "Student"}, {"email", "canary@example.org"}, {"is_teacher", true}};
    const auto enrolled = sandbox.post(
        "/control/students", {{"course", sample_course}, {"list", nlohmann::json::array({ann, canary})}});
    for (const auto& person : enrolled["students"])
        find_or_create_account(gateway, person, language);

    const auto courses = sandbox.get("/control/courses")["courses"];
    const bool course_exists = std::any_of(courses.begin(), courses.end(),
        [](const nlohmann::json& c) { return c["course"] == author_course_id; });
    if (course_exists)
        return;
    sandbox.post(
        "/control/courses", {{"course", author_course_id}, {"title", "Python: первые шаги"}, {"free", true},
                                {"client_id", "my-client"}, {"client_secret", "my-secret"},
                                {"boomstream_api_key", "my-boomstream-key"}});
    auto people = nlohmann::json::array();
    for (const auto* name : {"boris", "clara", "dmitry"})
        people.push_back({{"user", first_guest + 1 + static_cast<std::int64_t>(people.size())},
            {"email", std::string(name) + "@example.org"}});
    sandbox.post("/control/students", {{"course", author_course_id}, {"list", people}});
}

// Enables a certificate for the sample course, and lets Maria finish the course. A school that has a template already
// stays as it is.
void issue_demo_certificate(json_api& sandbox, json_api& gateway, std::size_t lessons)
{
    const auto designs = wait_for("waiting for rewards",
        [&] { return std::optional(gateway.get("/v1/certificate-templates")["templates"]); });
    if (!designs.empty())
        return;
    gateway.put(fmt::format("/v1/certificate-templates/{}", sample_template),
        {{"courses", {sample_course}}, {"language", "en"}, {"title", "Python Basics"},
            {"signer", "Vera Ivanova"}, {"signer_role", "Course author"}, {"is_enabled", true}});
    const nlohmann::json maria{{"user", first_guest + 98}, {"first_name", "Maria"}, {"last_name", "Sokolova"},
        {"email", "maria@example.org"}, {"passed_lessons", lessons}};
    const auto enrolled = sandbox.post(
        "/control/students", {{"course", sample_course}, {"list", nlohmann::json::array({maria})}});
    const auto id = find_or_create_account(gateway, enrolled["students"][0], "en");
    gateway.post("/v1/syncs", {{"course", sample_course}, {"user", id}});
    const auto url = wait_for("issuing Maria's certificate", [&]() -> std::optional<std::string> {
        const auto found = gateway.get("/v1/certificates?state=issued&user_id=" + id)["certificates"];
        return found.empty() ? std::nullopt : std::optional(found[0]["url"].get<std::string>());
    });
    fmt::print("\nmaria@example.org has finished the course; her certificate is {}\n", url);
}

// A free show with three seats, today in Moscow: at 19:00, or later if that is less than an hour away. It lasts past
// midnight then, and stays on sale until its end. Does nothing if there is an upcoming show.
void publish_demo_show(json_api& gateway)
{
    using namespace std::chrono;
    const auto shows =
        wait_for("waiting for box-office", [&] { return std::optional(gateway.get("/v1/shows")["shows"]); });
    const auto now = base::now();
    if (!shows.empty() && shows[0]["ends_at"].get<std::string>() > base::to_iso8601(now))
        return;
    // In Moscow. From 23:45 on the show is tomorrow's, because its post must go out before it begins.
    const base::time_point midnight = floor<days>(now + 3h + 15min) - 3h;
    const auto start =
        std::clamp<base::time_point>(ceil<hours>(now) + 1h, midnight + 19h, midnight + 23h + 59min);
    const nlohmann::json ticket_type{{"title", "Вход"}, {"currency", "RUB"}, {"amount", "0"}};
    const auto show = gateway.put("/v1/shows/" + base::to_string(base::new_uuid()),
        {{"course_id", sample_course}, {"title", "Вечер живого кода"},
            {"description",
                "Напишем вместе **телеграм-бота** с нуля и ответим на вопросы по курсу. Возьмите ноутбук."},
            {"starts_at", base::to_iso8601(start)}, {"ends_at", base::to_iso8601(start + 2h)},
            {"time_zone", "Europe/Moscow"}, {"venue", "Москва, Тверская, 7"}, {"capacity", 3},
            {"state", "announced"}, {"ticket_types", nlohmann::json::array({ticket_type})}});
    fmt::print("an event this evening has three seats left: {}\n", show["path"].get<std::string>());
}

void seed_modules(json_api& sandbox, json_api& gateway, std::size_t lessons)
{
    if (slices::is_enabled("rewards"))
        issue_demo_certificate(sandbox, gateway, lessons);
    if (slices::is_enabled("box-office"))
        publish_demo_show(gateway);
}

} // namespace

std::vector<std::int64_t> new_student_ids(base::time_point now, std::int64_t count)
{
    const auto first = std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch()).count();
    std::vector<std::int64_t> out(static_cast<std::size_t>(count));
    std::iota(out.begin(), out.end(), first);
    return out;
}

int run_demo(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {"--students", "--passes", "--language"}, {"--no-modules"}};
    const auto gateway_url = env.url("GATEWAY_URL", "URL of the gateway API");
    const auto token = env.secret("GATEWAY_TOKEN", "token for the gateway API");
    const auto sandbox_url = env.url("SANDBOX_URL", "URL of the sandbox");
    runtime::read_modules(env);
    env.throw_if_errors();
    const auto student_count = args.number("--students", 5, 1);
    const auto passes = args.number("--passes", 10, 1);
    const auto language = args.value("--language", "en");
    json_api gateway{gateway_url, token};
    json_api sandbox{sandbox_url, {}};

    display_names names;
    const auto lessons = wait_for_structure(gateway, names);
    fmt::print("course {}: {} lessons, {} of them with tasks\n", sample_course, names.lessons.size(),
        lessons.size());
    gateway.put(fmt::format("/v1/courses/{}", sample_course),
        {{"title", sandbox.get(fmt::format("/control/courses/{}", sample_course))["title"]}});
    attach_videos(sandbox, gateway);
    create_demo_users(sandbox, gateway, language);
    const auto students = enrol_demo_students(sandbox, gateway, student_count, language, names);
    fmt::print("{} students enrolled; simulating {} passed lessons\n\n", students.size(), passes);
    std::fflush(stdout);

    // When each (user id, lesson) was passed. Another thread waits for the grants.
    std::mutex mutex;
    std::map<std::pair<std::string, std::int64_t>, base::time_point> passed_at;
    std::promise<void> listening;
    std::atomic<std::int64_t> confirmed = 0;
    std::atomic<bool> failed = false;
    const auto expected =
        std::min<std::int64_t>(passes, student_count * static_cast<std::int64_t>(lessons.size()));
    const auto since = base::to_iso8601(base::now());
    auto follower = std::async(std::launch::async, [&] {
        json_api stream{gateway_url, token};
        stream.follow_stream("/v1/grants/stream?types=grant_issued,grant_failed&since=" + since, demo_timeout,
            [&](const std::string& type, const nlohmann::json& data) {
                const auto key = std::make_pair(
                    data.value("user_id", std::string{}), data.value("lesson_id", std::int64_t{0}));
                const std::lock_guard lock(mutex);
                const auto found = passed_at.find(key);
                if (found == passed_at.end())
                    return true; // a lesson that opened together with another
                if (type == "grant_failed") {
                    fmt::print("{}: Boomstream rejected lesson {}: {}\n", names.students[key.first],
                        key.second, data.value("reason", std::string{}));
                    failed = true;
                }
                else {
                    fmt::print("{}\n", format_grant_line(data, names, found->second));
                    ++confirmed;
                }
                std::fflush(stdout);
                return confirmed < expected;
            });
    });

    for (std::int64_t pass = 0; pass < expected; ++pass) {
        const auto& student = students[static_cast<std::size_t>(pass % student_count)];
        const auto lesson = lessons[static_cast<std::size_t>(pass / student_count)];
        {
            const std::lock_guard lock(mutex);
            const auto response = sandbox.post("/control/pass",
                {{"course", sample_course}, {"user", student.stepik_id}, {"lesson", lesson}});
            const auto at = base::parse_iso8601(response.value("at", std::string{}));
            passed_at[{student.user_id, lesson}] = at.has_value() ? *at : base::now();
        }
        std::this_thread::sleep_for(pass_interval);
    }
    follower.get();
    if (confirmed < expected) {
        fmt::print(stderr, "coursegate-ctl demo: {} of {} grants confirmed within {} s{}\n", confirmed.load(),
            expected, demo_timeout.count(),
            failed ? "; Boomstream rejected some, see above" : "; see coursegate-ctl status");
        return 1;
    }
    if (!args.has("--no-modules")) // last, so that no grant waits for the graduate's videos
        seed_modules(sandbox, gateway, lessons.size());
    fmt::print("\n{} lessons passed, {} videos unlocked\n", expected, confirmed.load());
    return 0;
}

} // namespace coursegate::ctl
