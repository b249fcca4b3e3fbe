// A small stub of stepik.org: one course with its structure and students, and fault injection. It counts requests.
// Tests change its members between calls.
#pragma once

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/server.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace coursegate::stepik_sync {

class stub_stepik
{
public:
    struct student
    {
        std::int64_t id = 0;
        nlohmann::ordered_json results = nlohmann::ordered_json::object();
        std::string last_viewed = "2026-01-02T10:00:00Z";
        bool is_teacher = false;
        bool on_pages = true; // false: only asked for alone
        std::string date_joined = "2025-07-01T09:00:00Z";
        std::string email{};
        std::string name = "Student";
    };
    using member_search = std::function<bool(const student&, const std::string&)>;
    member_search matches = [](const student& student, const std::string& search) {
        return student.email == search;
    };
    struct step
    {
        std::int64_t id = 0;
        std::string block = "choice";
        bool has_limit = false; // of three submissions
    };
    struct lesson
    {
        std::int64_t id = 0;
        std::vector<step> steps;
        bool hidden = false; // steps: [], as Stepik responds to a caller without permission
    };
    struct module
    {
        std::int64_t id = 0;
        std::vector<lesson> lessons;
        nlohmann::ordered_json begin_date{}, end_date{};
    };

    static constexpr std::int64_t course_id = 247644;

    explicit stub_stepik(async::executor ex) : server_(ex, settings(), routes()) {}

    http::server& server() { return server_; }
    std::string url() const { return "http://127.0.0.1:" + std::to_string(server_.port()); }

    // The simulated state.
    std::string client_id = "client";
    std::string client_secret = "secret";
    int token_lifetime = 36'000;
    bool can_view_grades = true;
    bool has_learners_group = true;
    bool is_free = false; // changes only the course object; can_view_grades refuses the gradebook
    std::size_t page_size = 20;
    std::vector<module> modules;
    std::vector<student> students;
    std::string update_date = "2026-01-01T00:00:00Z";
    std::optional<int> learners_count;
    std::string cover;                         // one of `images`; empty: the course has none
    std::map<std::string, std::string> images; // by name
    std::function<void(std::vector<const student*>&)> modify_rows; // the rows that a page is cut from

    struct submission
    {
        std::int64_t student_id = 0;
        std::int64_t step_id = 0;
    };
    // The oldest first; ids count from 1, and those of their attempts from 1001.
    std::vector<submission> submissions;
    std::string submission_mode = "listed"; // as in the sandbox
    std::size_t undelayed_submissions = 0;  // so many are listed in the mode "delayed"

    // Queued responses by path prefix, which override the normal ones.
    std::map<std::string, std::deque<http::response>> overrides;
    // Runs while a page of grades is being answered: what happens meanwhile.
    std::function<async::task<void>()> during_grades;

    std::map<std::string, int> calls; // by path
    std::vector<std::string> issued_access_tokens;
    void revoke_tokens() { tokens_.clear(); }

    // Students' own tokens, each with its student. A refresh token is valid once.
    std::map<std::string, std::int64_t> access_tokens, refresh_tokens;
    std::function<async::task<void>()> during_token; // like during_grades
    std::vector<std::string> requested_progresses;   // the ids of the last call

    int total_calls() const
    {
        int sum = 0;
        for (const auto& [path, count] : calls)
            sum += count;
        return sum;
    }
    int single_lookups = 0; // calls of course-grades that named a student
    void remove_student(std::int64_t id)
    {
        std::erase_if(students, [id](const student& student) { return student.id == id; });
    }
    int grade_calls() const
    {
        const auto found = calls.find("/api/course-grades");
        return found == calls.end() ? 0 : found->second;
    }

    student& find_student(std::int64_t id)
    {
        for (auto& s : students)
            if (s.id == id)
                return s;
        throw std::out_of_range("no such student");
    }

    // A fresh row: every gradable step of the structure, none passed.
    student& add_student(std::int64_t id)
    {
        student added;
        added.id = id;
        for (const auto& m : modules)
            for (const auto& lesson : m.lessons) {
                int position = 0;
                for (const auto& st : lesson.steps) {
                    ++position;
                    if (st.block == "text" || st.block == "video")
                        continue;
                    added.results[std::to_string(lesson.id) + "-" + std::to_string(position)] = {
                        {"step_id", st.id}, {"is_passed", false}, {"first_success", nullptr},
                        {"total_submissions", 0}, {"score", 0}};
                }
            }
        students.push_back(std::move(added));
        return students.back();
    }

    void pass_step(std::int64_t student_id, std::int64_t step_id)
    {
        submissions.push_back({student_id, step_id});
        auto& student = find_student(student_id);
        for (auto& [key, result] : student.results.items())
            if (result["step_id"] == step_id) {
                result["is_passed"] = true;
                result["first_success"] = 1;
                result["total_submissions"] = 1;
                result["score"] = 1.0;
            }
        student.last_viewed = base::to_iso8601(base::now());
    }

    void pass_lesson(std::int64_t student_id, std::int64_t lesson_id)
    {
        for (const auto& m : modules)
            for (const auto& l : m.lessons)
                if (l.id == lesson_id)
                    for (const auto& st : l.steps)
                        pass_step(student_id, st.id);
    }

    static http::response error_response(int code, std::string detail)
    {
        return http::response::json(code, nlohmann::json{{"detail", std::move(detail)}});
    }
    static http::response throttled_response(int seconds)
    {
        auto r = error_response(429, "Request was throttled.");
        r.headers.set("Retry-After", std::to_string(seconds));
        return r;
    }

private:
    static http::server_settings settings()
    {
        http::server_settings settings;
        settings.access_log = false;
        settings.metrics_name = "stub";
        return settings;
    }

    std::vector<http::route> routes()
    {
        std::vector<http::route> out;
        const auto add_route = [&out, this](const char* method, const char* pattern,
                                   http::response (stub_stepik::*response)(http::request&)) {
            out.push_back({method, pattern,
                [this, response](http::request& request) { return handle(request, response); }});
        };
        add_route("POST", "/oauth2/token/", &stub_stepik::serve_token);
        add_route("GET", "/api/courses/{id}", &stub_stepik::serve_course);
        add_route("GET", "/pictures/{name}", &stub_stepik::serve_image);
        add_route("GET", "/api/course-grades", &stub_stepik::serve_grades);
        add_route("GET", "/api/members", &stub_stepik::serve_members);
        add_route("GET", "/api/users/{id}", &stub_stepik::serve_public_profile);
        add_route("GET", "/api/progresses", &stub_stepik::serve_progresses);
        add_route("GET", "/api/submissions", &stub_stepik::serve_submissions);
        add_route("GET", "/api/attempts", &stub_stepik::serve_attempts);
        add_route("GET", "/api/stepics/1", &stub_stepik::serve_current_user);
        add_route("GET", "/api/sections", &stub_stepik::serve_sections);
        add_route("GET", "/api/units", &stub_stepik::serve_units);
        add_route("GET", "/api/lessons", &stub_stepik::serve_lessons);
        add_route("GET", "/api/steps", &stub_stepik::serve_steps);
        return out;
    }

    async::task<http::response> handle(
        http::request& request, http::response (stub_stepik::*response)(http::request&))
    {
        ++calls[request.path];
        for (auto& [prefix, responses] : overrides)
            if (request.path.starts_with(prefix) && !responses.empty()) {
                auto out = std::move(responses.front());
                responses.pop_front();
                co_return out;
            }
        if (request.path == "/oauth2/token/" && during_token)
            co_await during_token();
        if (request.path == "/oauth2/token/")
            co_return request.body.starts_with("grant_type=refresh_token") ? serve_token_refresh(request)
                                                                           : serve_token(request);
        if (request.path.starts_with("/pictures/")) // anybody may see them
            co_return serve_image(request);
        const auto auth = request.headers.get("Authorization").value_or("");
        if (!auth.starts_with("Bearer ") ||
            !(tokens_.contains(auth.substr(7)) || access_tokens.contains(auth.substr(7))))
            co_return error_response(401, "Authentication credentials were not provided.");
        auto out = (this->*response)(request);
        if (request.path == "/api/course-grades" && during_grades)
            co_await during_grades();
        co_return out;
    }

    http::response serve_token(http::request& request)
    {
        const auto auth = request.headers.get("Authorization").value_or("");
        if (auth != "Basic " + base::to_base64(client_id + ":" + client_secret))
            return http::response::json(401, nlohmann::json{{"error", "invalid_client"}});
        const std::string name = "token-" + std::to_string(++last_token_);
        tokens_[name] = true;
        issued_access_tokens.push_back(name);
        return http::response::json(
            200, nlohmann::json{{"access_token", name}, {"expires_in", token_lifetime},
                     {"token_type", "Bearer"}, {"scope", "read write"}});
    }

    http::response serve_token_refresh(http::request& request)
    {
        if (request.headers.get("Authorization") != "Basic " + base::to_base64("sign-in:sign-in-secret"))
            return http::response::json(401, nlohmann::json{{"error", "invalid_client"}});
        const auto used =
            refresh_tokens.extract(http::query::parse(request.body).get("refresh_token").value_or(""));
        if (!used)
            return http::response::json(401, nlohmann::json{{"error", "invalid_grant"}});
        const auto number = std::to_string(++last_token_);
        access_tokens["access-" + number] = refresh_tokens["refresh-" + number] = used.mapped();
        return http::response::json(
            200, nlohmann::json{{"access_token", "access-" + number}, {"refresh_token", "refresh-" + number},
                     {"expires_in", token_lifetime}});
    }

    // The enrolled student whose own token the request has, or nullptr.
    const student* caller_of(const http::request& request) const
    {
        const auto owner = access_tokens.find(request.headers.get("Authorization")->substr(7));
        for (const auto& s : students)
            if (owner != access_tokens.end() && s.id == owner->second)
                return &s;
        return nullptr;
    }

    http::response serve_current_user(http::request& request)
    {
        auto users = nlohmann::ordered_json::array();
        users.push_back({{"id", access_tokens.at(request.headers.get("Authorization")->substr(7))}});
        return json_response(list_page_json(false, "users", std::move(users)));
    }

    http::response serve_progresses(http::request& request)
    {
        requested_progresses = request.query.get_all("ids[]");
        auto list = nlohmann::ordered_json::array();
        if (const auto* const caller = caller_of(request))
            for (const auto& result : caller->results)
                if (const auto id = "77-" + result["step_id"].dump();
                    std::ranges::count(requested_progresses, id) > 0)
                    list.push_back({{"id", id}, {"last_viewed", "1767348000"}, {"score", "0"},
                        {"is_passed", result["is_passed"]}});
        return json_response(list_page_json(false, "progresses", std::move(list)));
    }

    static nlohmann::ordered_json list_page_json(bool has_next, const char* name, nlohmann::ordered_json list)
    {
        nlohmann::ordered_json out;
        out["meta"] = {{"page", 1}, {"has_next", has_next}, {"has_previous", false}};
        out[name] = std::move(list);
        return out;
    }
    static http::response json_response(const nlohmann::ordered_json& body)
    {
        return http::response::text(200, body.dump(), "application/json");
    }

    http::response serve_course(http::request& request)
    {
        nlohmann::ordered_json course;
        course["id"] = course_id;
        course["title"] = "Sample";
        course["sections"] = nlohmann::ordered_json::array();
        for (const auto& m : modules)
            course["sections"].push_back(m.id);
        course["actions"] = {
            {"view_grade_book", {{"enabled", can_view_grades}, {"needs_permission", "assist"}}}};
        if (is_free)
            course["actions"]["view_grade_book"] = {{"enabled", false}, {"needs_plan", "enterprise"}};
        const auto* const caller = caller_of(request);
        course["enrollment"] =
            caller != nullptr ? nlohmann::ordered_json(course_id) : nlohmann::ordered_json();
        if (caller != nullptr && caller->is_teacher)
            course["actions"]["assist_course"] = "#";
        course["learners_count"] = learners_count.value_or(static_cast<int>(students.size()));
        course["learners_group"] = has_learners_group ? nlohmann::ordered_json(12) : nlohmann::ordered_json();
        course["update_date"] = update_date;
        if (!cover.empty())
            course["cover"] = url() + "/pictures/" + cover;
        return json_response(list_page_json(false, "courses", nlohmann::ordered_json::array({course})));
    }

    http::response serve_image(http::request& request)
    {
        return http::response::text(200, images[request.path_parameters.at("name")], "image/png");
    }

    http::response serve_grades(http::request& request)
    {
        if (!can_view_grades)
            return error_response(403, "You do not have permission to perform this action.");
        const auto user = request.query.get("user");
        const bool no_teachers = request.query.get("is_teacher") == "false";
        std::vector<const student*> rows;
        for (const auto& student : students)
            if ((user ? std::to_string(student.id) == *user : student.on_pages) &&
                !(no_teachers && student.is_teacher && honours_is_teacher))
                rows.push_back(&student);
        single_lookups += user ? 1 : 0;
        if (modify_rows && !user)
            modify_rows(rows);
        const std::size_t page = std::stoul(request.query.get("page").value_or("1"));
        const std::size_t first = (page - 1) * page_size;
        if (page > 1 && first >= rows.size())
            return error_response(404, "Invalid page.");
        auto list = nlohmann::ordered_json::array();
        for (std::size_t i = first; i < std::min(rows.size(), first + page_size); ++i) {
            const student& listed = *rows[i];
            nlohmann::ordered_json row;
            row["id"] = 33'000'000 + listed.id;
            row["course"] = course_id;
            row["user"] = listed.id;
            row["results"] = listed.results;
            row["score"] = 1.0;
            row["rank"] = nullptr;
            row["is_teacher"] = listed.is_teacher;
            row["date_joined"] = listed.date_joined;
            row["last_viewed"] = listed.last_viewed.empty() ? nlohmann::ordered_json()
                                                            : nlohmann::ordered_json(listed.last_viewed);
            list.push_back(std::move(row));
        }
        return json_response(
            list_page_json(rows.size() > first + page_size, "course-grades", std::move(list)));
    }

    http::response serve_public_profile(http::request& request)
    {
        auto list = nlohmann::ordered_json::array();
        for (const auto& s : students)
            if (std::to_string(s.id) == request.path_parameters.at("id"))
                list.push_back({{"id", s.id}, {"full_name", s.name}});
        return json_response(list_page_json(false, "users", std::move(list)));
    }

    http::response serve_members(http::request& request)
    {
        const auto search = request.query.get("search").value_or("");
        auto list = nlohmann::ordered_json::array();
        for (const auto& student : students)
            if (!student.email.empty() && matches(student, search))
                list.push_back({{"id", 71'000'000 + student.id}, {"group", 12}, {"user", student.id},
                    {"date_joined", student.date_joined}});
        return json_response(list_page_json(false, "members", std::move(list)));
    }

    template <class F>
    http::response serve_by_ids(http::request& request, const char* name, F json_of_id)
    {
        const auto ids = request.query.get_all("ids[]");
        if (ids.size() > 100)
            return error_response(414, "too many ids");
        auto list = nlohmann::ordered_json::array();
        for (const auto& id : ids)
            json_of_id(std::stoll(id), list);
        return json_response(list_page_json(false, name, std::move(list)));
    }

    http::response serve_submissions(http::request& request)
    {
        if (submission_mode == "refused")
            return error_response(403, "You do not have permission to perform this action.");
        const auto listed = submission_mode == "delayed" ? undelayed_submissions : submissions.size();
        std::vector<std::size_t> ids;
        for (std::size_t id = 1; id <= listed && submission_mode != "filtered"; ++id)
            if (std::to_string(submissions[id - 1].step_id) == request.query.get("step"))
                ids.push_back(id);
        if (request.query.get("order") == "desc" && submission_mode != "misordered")
            std::ranges::reverse(ids);
        const std::size_t end = std::stoul(request.query.get("page").value_or("1")) * page_size;
        auto list = nlohmann::ordered_json::array();
        for (auto i = end - page_size; i < std::min(end, ids.size()); ++i)
            list.push_back({{"id", ids[i]}, {"reply", {{"id", 0}}}, {"attempt", ids[i] + 1000}});
        return json_response(list_page_json(end < ids.size(), "submissions", std::move(list)));
    }

    http::response serve_attempts(http::request& request)
    {
        return serve_by_ids(request, "attempts", [this](std::int64_t id, nlohmann::ordered_json& list) {
            list.push_back(
                {{"id", id}, {"user", submissions.at(static_cast<std::size_t>(id - 1001)).student_id}});
        });
    }

    http::response serve_sections(http::request& request)
    {
        return serve_by_ids(request, "sections", [this](std::int64_t id, nlohmann::ordered_json& list) {
            int position = 0;
            for (const auto& section : modules) {
                ++position;
                if (section.id != id)
                    continue;
                auto units = nlohmann::ordered_json::array();
                for (const auto& l : section.lessons)
                    units.push_back(unit_of(l.id));
                list.push_back({{"id", id}, {"course", course_id}, {"units", units}, {"position", position},
                    {"title", "Module " + std::to_string(id)}, {"begin_date", section.begin_date},
                    {"end_date", section.end_date}});
            }
        });
    }

    http::response serve_units(http::request& request)
    {
        return serve_by_ids(request, "units", [this](std::int64_t id, nlohmann::ordered_json& list) {
            for (const auto& section : modules) {
                int position = 0;
                for (const auto& lesson : section.lessons) {
                    ++position;
                    if (unit_of(lesson.id) == id)
                        list.push_back({{"id", id}, {"section", section.id}, {"lesson", lesson.id},
                            {"position", position}});
                }
            }
        });
    }

    http::response serve_lessons(http::request& request)
    {
        return serve_by_ids(request, "lessons", [this](std::int64_t id, nlohmann::ordered_json& list) {
            for (const auto& m : modules)
                for (const auto& lesson : m.lessons) {
                    if (lesson.id != id)
                        continue;
                    auto steps_list = nlohmann::ordered_json::array();
                    if (!lesson.hidden)
                        for (const auto& s : lesson.steps)
                            steps_list.push_back(s.id);
                    list.push_back({{"id", id}, {"steps", steps_list}, {"is_blank", false},
                        {"title", "Lesson " + std::to_string(id)}});
                }
        });
    }

    http::response serve_steps(http::request& request)
    {
        for (const auto& id : request.query.get_all("ids[]"))
            if (std::stoll(id) == broken_step)
                return http::response::html(500, "<h1>Server Error (500)</h1>");
        return serve_by_ids(request, "steps", [this](std::int64_t id, nlohmann::ordered_json& list) {
            for (const auto& m : modules)
                for (const auto& lesson : m.lessons) {
                    int position = 0;
                    for (const auto& step : lesson.steps) {
                        ++position;
                        if (step.id == id)
                            list.push_back({{"id", id}, {"lesson", lesson.id}, {"position", position},
                                {"status", "ready"}, {"has_submissions_restrictions", step.has_limit},
                                {"max_submissions_count", 3},
                                {"block", {{"name", step.block}, {"text", "<p>…</p>"},
                                              {"options", nlohmann::json::object()}}}});
                    }
                }
        });
    }

    static std::int64_t unit_of(std::int64_t lesson_id) { return 1'000'000 + lesson_id; }

    http::server server_;
    std::map<std::string, bool> tokens_;
    int last_token_ = 0;

public:
    bool honours_is_teacher = true; // false: teachers appear in the pages although they were not asked for
    std::int64_t broken_step = 0;   // asking for it is a 500, whatever else was asked for
};

} // namespace coursegate::stepik_sync
