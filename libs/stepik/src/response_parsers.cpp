#include "coursegate/stepik/response_parsers.hpp"

#include "coursegate/stepik/stepik_error.hpp"

#include <nlohmann/json.hpp>
#include <simdjson.h>
#include <xxhash.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>

namespace coursegate::stepik {

namespace {

namespace od = simdjson::ondemand;
using json_type = od::json_type;

// Thrown when a document's structure is broken. It aborts the parse, and the result is bad_response.
struct malformed_json
{
    simdjson::error_code code;
};

template <class T>
T value_or_throw(simdjson::simdjson_result<T>&& result)
{
    if (result.error() != simdjson::SUCCESS)
        throw malformed_json{result.error()};
    return std::move(result).value_unsafe();
}

base::error bad_response(const char* context, simdjson::error_code code)
{
    return base::fail(stepik_errc::bad_response, std::string(context) + ": " + simdjson::error_message(code));
}

// On-demand parsing looks at a value once, so every reader below first asks for the type, and a value of
// another type is left to be skipped.

std::optional<std::int64_t> read_integer(od::value& value)
{
    if (value_or_throw(value.type()) != json_type::number)
        return std::nullopt;
    od::number number;
    if (value.get_number().get(number) != simdjson::SUCCESS)
        return std::nullopt;
    if (number.is_int64())
        return number.get_int64();
    if (!number.is_double())
        return std::nullopt; // beyond int64
    const double real = number.get_double();
    // 900000101.0 is an id, too; 1.5 is not.
    if (real != std::floor(real) || std::abs(real) > 9e15)
        return std::nullopt;
    return static_cast<std::int64_t>(real);
}

std::optional<std::int64_t> read_id(od::value& value)
{
    const auto n = read_integer(value);
    return n && *n > 0 ? n : std::nullopt;
}

std::optional<int> read_int(od::value& value)
{
    const auto number = read_integer(value);
    if (!number || *number < std::numeric_limits<int>::min() || *number > std::numeric_limits<int>::max())
        return std::nullopt;
    return static_cast<int>(*number);
}

std::optional<bool> read_bool(od::value& value)
{
    if (value_or_throw(value.type()) != json_type::boolean)
        return std::nullopt;
    bool flag = false;
    if (value.get_bool().get(flag) != simdjson::SUCCESS)
        return std::nullopt;
    return flag;
}

std::optional<std::string_view> read_string(od::value& value)
{
    if (value_or_throw(value.type()) != json_type::string)
        return std::nullopt;
    std::string_view text;
    if (value.get_string().get(text) != simdjson::SUCCESS)
        return std::nullopt;
    return text;
}

std::string read_title(od::value& value)
{
    return std::string(read_string(value).value_or(""));
}

std::vector<std::int64_t> read_ids(od::value& value)
{
    std::vector<std::int64_t> out;
    if (value_or_throw(value.type()) != json_type::array)
        return out;
    for (auto element : value_or_throw(value.get_array())) {
        od::value item = value_or_throw(std::move(element));
        if (const auto id = read_id(item))
            out.push_back(*id);
    }
    return out;
}

// A value that is not a valid date makes the row malformed. A null or absent date is normal.
struct read_time
{
    std::optional<base::time_point> value;
    bool malformed = false;
};

read_time read_date(od::value& value)
{
    read_time out;
    const auto type = value_or_throw(value.type());
    if (type == json_type::null)
        return out;
    const auto text = read_string(value);
    if (!text) {
        out.malformed = true;
        return out;
    }
    const auto parsed = base::parse_iso8601(*text);
    if (parsed.has_value())
        out.value = *parsed;
    else
        out.malformed = true;
    return out;
}

// An unreadable date counts as none, so it holds nothing back.
void read_period_field(std::string_view key, od::value& value, open_period& period)
{
    if (key == "begin_date")
        period.begins_at = read_date(value).value;
    else if (key == "end_date")
        period.closes_at = read_date(value).value;
}

digest digest_of(const void* bytes, std::size_t size)
{
    XXH128_canonical_t canonical;
    XXH128_canonicalFromHash(&canonical, XXH3_128bits(bytes, size));
    digest out;
    static_assert(sizeof canonical.digest == std::tuple_size_v<digest>);
    std::copy(std::begin(canonical.digest), std::end(canonical.digest), out.begin());
    return out;
}

// Each thread keeps a parser: its buffers are as large as the largest response it has seen, and allocating them again
// for each response costs more than parsing.
od::parser& thread_local_parser()
{
    thread_local od::parser instance;
    return instance;
}

simdjson::padded_string_view pad_for_simdjson(std::string& body)
{
    if (body.capacity() < body.size() + simdjson::SIMDJSON_PADDING)
        body.reserve(body.size() + simdjson::SIMDJSON_PADDING);
    return simdjson::padded_string_view(body.data(), body.size(), body.capacity());
}

// The envelope of every response: {"meta": {"has_next": …}, "<name>": [ … ], …}. `take` gets each object of the list.
template <class Take>
void read_list(od::document& document, std::string_view name, bool& has_next, int& malformed, Take take)
{
    bool is_present = false;
    for (auto member : value_or_throw(document.get_object())) {
        auto field = value_or_throw(std::move(member));
        const std::string_view key = value_or_throw(field.unescaped_key());
        od::value& value = field.value();
        if (key == "meta") {
            if (value_or_throw(value.type()) != json_type::object)
                continue;
            for (auto inner : value_or_throw(value.get_object())) {
                auto meta = value_or_throw(std::move(inner));
                if (value_or_throw(meta.unescaped_key()) == "has_next")
                    has_next = read_bool(meta.value()).value_or(false);
            }
        }
        else if (key == name) {
            if (value_or_throw(value.type()) != json_type::array)
                continue;
            is_present = true;
            for (auto element : value_or_throw(value.get_array())) {
                od::value item = value_or_throw(std::move(element));
                if (value_or_throw(item.type()) != json_type::object) {
                    ++malformed;
                    continue;
                }
                take(value_or_throw(item.get_object()));
            }
        }
    }
    if (!is_present)
        throw malformed_json{simdjson::NO_SUCH_FIELD};
}

template <class F>
void each_field(od::object object, F visit)
{
    for (auto member : object) {
        auto field = value_or_throw(std::move(member));
        const std::string_view key = value_or_throw(field.unescaped_key());
        visit(key, field.value());
    }
}

template <class T, class Read>
base::result<list_response<T>> parse_objects(std::string& body, std::string_view name, Read read)
{
    list_response<T> out;
    try {
        od::document document = value_or_throw(thread_local_parser().iterate(pad_for_simdjson(body)));
        read_list(document, name, out.has_next, out.malformed, [&](od::object object) {
            T item;
            each_field(object, [&](std::string_view key, od::value& v) { read(item, key, v); });
            if (item.id > 0)
                out.items.push_back(std::move(item));
            else
                ++out.malformed;
        });
    }
    catch (const malformed_json& b) {
        return bad_response("the response does not contain the requested list", b.code);
    }
    return out;
}

// "{lesson id}-{step position}"; the position is ignored, because it can change.
std::optional<std::int64_t> lesson_id_from_key(std::string_view key)
{
    const auto dash = key.find('-');
    if (dash == std::string_view::npos)
        return std::nullopt;
    std::int64_t lesson = 0;
    const auto [end, error] = std::from_chars(key.data(), key.data() + dash, lesson);
    if (error != std::errc{} || end != key.data() + dash || lesson <= 0)
        return std::nullopt;
    return lesson;
}

// A string that is `prefix` followed by a positive number.
std::optional<std::int64_t> read_number_in_string(od::value& value, std::string_view prefix = "")
{
    const auto text = read_string(value).value_or("");
    if (!text.starts_with(prefix))
        return std::nullopt;
    std::int64_t number = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data() + prefix.size(), last, number);
    return error == std::errc{} && end == last && number > 0 ? std::optional(number) : std::nullopt;
}

// An action is either a link, which is present only if it is allowed, or an object with `enabled`.
void read_actions(od::object actions, course_response& course)
{
    each_field(actions, [&](std::string_view action, od::value& value) {
        const auto type = value_or_throw(value.type());
        course.is_admin |= action == "admin_course" && type == json_type::string;
        course.is_assistant |= action == "assist_course" && type == json_type::string;
        if (type != json_type::object)
            return;
        each_field(value_or_throw(value.get_object()), [&](std::string_view name, od::value& detail) {
            if (action == "manage_permissions" && name == "enabled")
                course.can_manage_permissions = read_bool(detail).value_or(false);
            else if (action == "view_grade_book" && name == "enabled")
                course.can_view_grades = read_bool(detail);
            else if (action == "view_grade_book" && name == "needs_plan")
                course.needed_plan = read_string(detail).value_or("");
        });
    });
}

} // namespace

int grades_page::student_count() const
{
    return static_cast<int>(std::ranges::count(rows, false, &grade_row::is_teacher)) + malformed;
}

base::result<grades_page> parse_grades(std::string& body)
{
    grades_page out;
    try {
        od::document document = value_or_throw(thread_local_parser().iterate(pad_for_simdjson(body)));
        read_list(document, "course-grades", out.has_next, out.malformed, [&](od::object object) {
            grade_row row;
            const char* wrong = nullptr;
            bool has_results = false;
            each_field(object, [&](std::string_view key, od::value& field) {
                if (key == "results") {
                    has_results = true;
                    const auto type = value_or_throw(field.type());
                    if (type == json_type::object)
                        row.results = value_or_throw(value_or_throw(field.get_object()).raw_json());
                    else if (type != json_type::null && type != json_type::array)
                        wrong = "results is not an object";
                }
                else if (key == "user")
                    row.user = read_id(field).value_or(0);
                else if (key == "is_teacher")
                    row.is_teacher = read_bool(field).value_or(false);
                else if (key == "last_viewed") {
                    const auto t = read_date(field);
                    row.last_viewed = t.value;
                    if (t.malformed)
                        wrong = "last_viewed is not a date";
                }
                else if (key == "date_joined") {
                    const auto t = read_date(field);
                    row.date_joined = t.value;
                    if (t.malformed)
                        wrong = "date_joined is not a date";
                }
            });
            if (row.user == 0)
                wrong = "user is not an ID";
            else if (!has_results)
                wrong = "results is missing";
            if (wrong != nullptr) {
                ++out.malformed;
                if (out.first_error.empty())
                    out.first_error = wrong;
                return;
            }
            // The raw object includes the white space up to the next token: trim it.
            while (!row.results.empty() && row.results.back() != '}')
                row.results.remove_suffix(1);
            row.results_digest = digest_of(row.results.data(), row.results.size());
            out.rows.push_back(row);
        });
    }
    catch (const malformed_json& b) {
        return bad_response("not a gradebook page", b.code);
    }
    if (out.malformed > 0 && out.first_error.empty())
        out.first_error = "a row is not an object";
    return out;
}

base::result<grade_results> parse_results(std::string_view raw)
{
    grade_results out;
    if (raw.empty())
        return out; // null or []: a student without results
    try {
        od::document document = value_or_throw(
            thread_local_parser().iterate(raw.data(), raw.size(), raw.size() + simdjson::SIMDJSON_PADDING));
        for (auto member : value_or_throw(document.get_object())) {
            auto field = value_or_throw(std::move(member));
            const auto lesson = lesson_id_from_key(value_or_throw(field.unescaped_key()));
            if (!lesson)
                return base::fail(stepik_errc::bad_response, "a result key has no lesson ID");
            step_result result;
            result.lesson_id = *lesson;
            od::value& value = field.value();
            if (value_or_throw(value.type()) != json_type::object)
                ++out.malformed;
            else {
                std::optional<bool> passed;
                bool is_null = false;
                bool is_review_started = false;
                bool has_all_reviews = false;
                each_field(
                    value_or_throw(value.get_object()), [&](std::string_view key, od::value& field_value) {
                        if (key == "step_id")
                            result.step_id = read_id(field_value).value_or(0);
                        else if (key == "is_passed") {
                            is_null = value_or_throw(field_value.type()) == json_type::null;
                            passed = read_bool(field_value);
                        }
                        else if (key == "total_submissions")
                            result.submissions = std::max(0, read_int(field_value).value_or(0));
                        else if (key == "is_review_started")
                            is_review_started = read_bool(field_value).value_or(false);
                        else if (key == "is_review_taking_finished")
                            has_all_reviews = read_bool(field_value).value_or(false);
                    });
                result.is_in_review = is_review_started && !has_all_reviews;
                if (result.step_id == 0 || (!passed && !is_null))
                    ++out.malformed;
                // An entry without an id counts as not passed, so it can only hold a lesson back.
                result.is_passed = passed.value_or(false) && result.step_id != 0;
            }
            out.steps.push_back(result);
        }
    }
    catch (const malformed_json& b) {
        return bad_response("the results are malformed", b.code);
    }
    sort_and_merge_steps(out.steps);

    std::vector<std::int64_t> ids;
    ids.reserve(out.steps.size());
    for (const auto& s : out.steps)
        if (s.step_id != 0)
            ids.push_back(s.step_id);
    if (!ids.empty()) {
        std::sort(ids.begin(), ids.end());
        out.layout = digest_of(ids.data(), ids.size() * sizeof ids.front());
    }
    return out;
}

base::result<list_response<course_response>> parse_courses(std::string& body)
{
    return parse_objects<course_response>(
        body, "courses", [](course_response& course, std::string_view key, od::value& value) {
            const auto add_to_version_tag = [&course, key](std::string_view text) {
                (course.version_tag += key) += '=';
                course.version_tag.append(text) += ';';
            };
            if (key == "id")
                course.id = read_id(value).value_or(0);
            else if (key == "title")
                course.title = read_title(value);
            else if (key == "cover")
                course.cover = read_string(value).value_or("");
            else if (key == "sections") {
                course.sections = read_ids(value);
                std::string list;
                for (const auto id : course.sections)
                    list += std::to_string(id) + ",";
                add_to_version_tag(list);
            }
            else if (key == "learners_count")
                course.learners_count = read_int(value);
            else if (key == "review_summary")
                course.review_summary = read_id(value);
            else if (key == "learners_group")
                course.learners_group = read_id(value);
            else if (key == "is_public" || key == "is_enabled") {
                auto& flag = key == "is_public" ? course.is_public : course.is_enabled;
                flag = read_bool(value).value_or(flag);
                add_to_version_tag(flag ? "true" : "false");
            }
            else if (key == "total_units" || key == "lessons_count" || key == "quizzes_count")
                add_to_version_tag(std::to_string(read_integer(value).value_or(-1)));
            else if (key == "update_date")
                add_to_version_tag(read_string(value).value_or(""));
            else if (key == "enrollment")
                course.is_enrolled = value_or_throw(value.type()) != json_type::null;
            else if (key == "actions" && value_or_throw(value.type()) == json_type::object)
                read_actions(value_or_throw(value.get_object()), course);
        });
}

base::result<list_response<rating_response>> parse_ratings(std::string& body)
{
    return parse_objects<rating_response>(
        body, "course-review-summaries", [](rating_response& rating, std::string_view key, od::value& value) {
            if (key == "id")
                rating.id = read_id(value).value_or(0);
            else if (key == "count")
                rating.reviews = read_int(value).value_or(0);
            else if (key == "average" && value_or_throw(value.type()) == json_type::number) {
                const double average = value_or_throw(value.get_double());
                rating.average = average >= 1 && average <= 5 ? average : 0;
            }
        });
}

base::result<list_response<section_response>> parse_sections(std::string& body)
{
    return parse_objects<section_response>(
        body, "sections", [](section_response& section, std::string_view key, od::value& value) {
            if (key == "id")
                section.id = read_id(value).value_or(0);
            else if (key == "position")
                section.position = read_int(value);
            else if (key == "title")
                section.title = read_title(value);
            else if (key == "units")
                section.units = read_ids(value);
            else
                read_period_field(key, value, section.period);
        });
}

base::result<list_response<unit_response>> parse_units(std::string& body)
{
    return parse_objects<unit_response>(
        body, "units", [](unit_response& unit, std::string_view key, od::value& value) {
            if (key == "id")
                unit.id = read_id(value).value_or(0);
            else if (key == "lesson")
                unit.lesson = read_id(value).value_or(0);
            else if (key == "position")
                unit.position = read_int(value);
            else
                read_period_field(key, value, unit.period);
        });
}

base::result<list_response<lesson_response>> parse_lessons(std::string& body)
{
    return parse_objects<lesson_response>(
        body, "lessons", [](lesson_response& lesson, std::string_view key, od::value& value) {
            if (key == "id")
                lesson.id = read_id(value).value_or(0);
            else if (key == "title")
                lesson.title = read_title(value);
            else if (key == "steps")
                lesson.steps = read_ids(value);
            else if (key == "is_blank")
                lesson.is_blank = read_bool(value).value_or(false);
        });
}

base::result<list_response<step_response>> parse_steps(std::string& body)
{
    return parse_objects<step_response>(
        body, "steps", [](step_response& step, std::string_view key, od::value& value) {
            if (key == "id")
                step.id = read_id(value).value_or(0);
            else if (key == "lesson")
                step.lesson = read_id(value).value_or(0);
            else if (key == "position")
                step.position = read_int(value);
            else if (key == "is_enabled")
                step.is_enabled = read_bool(value).value_or(true);
            else if (key == "instruction_type")
                step.is_reviewed = !read_string(value).value_or("").empty();
            else if (key == "has_submissions_restrictions")
                step.has_submission_limit = read_bool(value).value_or(false);
            else if (key == "max_submissions_count")
                step.max_submissions = std::max(0, read_int(value).value_or(0));
            else if (key == "block" && value_or_throw(value.type()) == json_type::object)
                each_field(value_or_throw(value.get_object()), [&](std::string_view name, od::value& block) {
                    if (name == "name")
                        step.block = std::string(read_string(block).value_or(""));
                });
        });
}

base::result<list_response<step_source_response>> parse_step_sources(std::string& body)
{
    return parse_objects<step_source_response>(
        body, "step-sources", [](step_source_response& source, std::string_view key, od::value& value) {
            constexpr std::size_t largest_block = 64 * 1024;
            if (key == "id")
                source.id = read_id(value).value_or(0);
            else if (key == "block" && value_or_throw(value.type()) == json_type::object) {
                const std::string_view raw = value_or_throw(value_or_throw(value.get_object()).raw_json());
                if (raw.size() <= largest_block)
                    source.block = raw.substr(0, raw.rfind('}') + 1);
            }
        });
}

base::result<list_response<step_progress>> parse_progresses(std::string& body)
{
    return parse_objects<step_progress>(
        body, "progresses", [](step_progress& progress, std::string_view key, od::value& value) {
            constexpr std::int64_t max_epoch_seconds = 4'102'444'800; // the year 2100
            if (key == "id")
                progress.id = read_number_in_string(value, step_progress_prefix).value_or(0);
            else if (key == "is_passed")
                progress.is_passed = read_bool(value).value_or(false);
            else if (key == "last_viewed") {
                const auto seconds = value_or_throw(value.type()) == json_type::number
                                         ? read_id(value)
                                         : read_number_in_string(value);
                if (seconds && *seconds < max_epoch_seconds)
                    progress.last_viewed = base::time_point(std::chrono::seconds(*seconds));
            }
        });
}

base::result<list_response<group_member>> parse_members(std::string& body)
{
    return parse_objects<group_member>(
        body, "members", [](group_member& member, std::string_view key, od::value& value) {
            if (key == "user")
                member.id = read_id(value).value_or(0);
            else if (key == "date_joined")
                member.date_joined = read_date(value).value;
        });
}

base::result<list_response<submission>> parse_submissions(std::string& body)
{
    return parse_objects<submission>(
        body, "submissions", [](submission& parsed, std::string_view key, od::value& value) {
            if (key == "id")
                parsed.id = read_id(value).value_or(0);
            else if (key == "attempt")
                parsed.attempt_id = read_id(value).value_or(0);
        });
}

base::result<list_response<submission_attempt>> parse_attempts(std::string& body)
{
    return parse_objects<submission_attempt>(
        body, "attempts", [](submission_attempt& parsed, std::string_view key, od::value& value) {
            if (key == "id")
                parsed.id = read_id(value).value_or(0);
            else if (key == "user")
                parsed.user = read_id(value).value_or(0);
        });
}

base::result<list_response<user_response>> parse_users(std::string& body)
{
    return parse_objects<user_response>(
        body, "users", [](user_response& user, std::string_view key, od::value& value) {
            if (key == "id")
                user.id = read_id(value).value_or(0);
            else if (key == "full_name")
                user.full_name = read_title(value);
        });
}

digest digest_of_steps(const std::vector<step_result>& steps)
{
    std::vector<std::int64_t> numbers;
    for (const auto& step : steps)
        numbers.insert(numbers.end(), {step.lesson_id, step.step_id, step.is_passed ? 1 : 0});
    return digest_of(numbers.data(), numbers.size() * sizeof(std::int64_t));
}

base::result<token_response> parse_token(const std::string& body)
{
    const auto j = nlohmann::json::parse(body, nullptr, false);
    if (!j.is_object() || !j.contains("access_token") || !j["access_token"].is_string())
        return base::fail(stepik_errc::bad_response, "the token response has no access_token");
    token_response out;
    out.access_token = j["access_token"].get<std::string>();
    if (j.contains("refresh_token") && j["refresh_token"].is_string())
        out.refresh_token = j["refresh_token"].get<std::string>();
    // If no lifetime is given, assume ten minutes: long enough to be useful, short enough to be safe.
    const auto& lifetime = j.contains("expires_in") ? j["expires_in"] : nlohmann::json();
    const double seconds = lifetime.is_number() ? lifetime.get<double>() : 600;
    out.expires_in = std::chrono::seconds(static_cast<std::int64_t>(std::clamp(seconds, 0.0, 1e7)));
    if (out.access_token.empty())
        return base::fail(stepik_errc::bad_response, "the token response has an empty access_token");
    return out;
}

std::string error_detail(const std::string& body)
{
    constexpr std::size_t max_length = 160;
    const auto j = body.size() > 16 * 1024 ? nlohmann::json() : nlohmann::json::parse(body, nullptr, false);
    if (!j.is_object())
        return {};
    for (const char* key : {"detail", "error"}) {
        if (!j.contains(key) || !j[key].is_string())
            continue;
        std::string text = j[key].get<std::string>();
        for (char& c : text)
            if (static_cast<unsigned char>(c) < ' ')
                c = ' ';
        if (text.size() > max_length) {
            std::size_t end = max_length;
            while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80)
                --end; // not in the middle of a character
            text.resize(end);
            text += "…";
        }
        return text;
    }
    return {};
}

} // namespace coursegate::stepik
