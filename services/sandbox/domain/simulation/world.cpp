#include "domain/simulation/world.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <array>

namespace coursegate::sandbox {

namespace {

class world_error_category final : public std::error_category
{
public:
    const char* name() const noexcept override { return "sandbox.world"; }
    std::string message(int code) const override
    {
        switch (static_cast<world_errc>(code)) {
        case world_errc::taken:
            return "already exists";
        case world_errc::unknown_course:
            return "no such course";
        case world_errc::unknown_project:
            return "no such project";
        }
        return "unknown error";
    }
};

constexpr std::array first_names{"Анна", "Мария", "Ольга", "Елена", "Дарья", "Ирина", "Вера", "Софья",
    "Алина", "Юлия", "Саша", "Женя", "Валя", "Никита", "Иван", "Пётр", "Олег", "Максим", "Тимур", "Артём",
    "Денис", "Глеб", "Роман"};
constexpr std::array last_names{"Коваленко", "Шевченко", "Бондаренко", "Черных", "Седых", "Белых", "Ткаченко",
    "Руденко", "Марченко", "Левченко", "Долгих", "Гриценко", "Павленко", "Живаго", "Дубяго", "Симоненко",
    "Франко"};

constexpr std::string_view sample_key = "sandbox-key";
constexpr std::int64_t recorded_user = 900'000'101;

// The codes and names of a project's two single subscriptions with all videos: for students and for visitors.
std::vector<std::pair<std::string, std::string>> course_wide_subscriptions(const school& school, int series)
{
    const auto number = (series < 10 ? "0" : "") + std::to_string(series);
    return {{series == 0 ? "SBXVIDEO" : "SBXVID" + number,
                school.localized("Course videos", "Видео курса", "Відео курсу")},
        {series == 0 ? "SBXVISIT" : "SBXVIS" + number,
            school.localized("Free lessons", "Бесплатные уроки", "Безкоштовні уроки")}};
}

} // namespace

const std::error_category& world_category() noexcept
{
    static const world_error_category instance;
    return instance;
}

std::error_code make_error_code(world_errc code) noexcept
{
    return {static_cast<int>(code), world_category()};
}

world::world(const base::clock& clock, sample data, sandbox::school content)
    : school(std::move(content)), messenger(clock, settings), yookassa(clock, settings), crypto_pay(clock),
      stripe(clock, settings), clock_(clock), data_(data)
{
    if (school.first_names.empty())
        school.first_names.assign(first_names.begin(), first_names.end());
    if (school.last_names.empty())
        school.last_names.assign(last_names.begin(), last_names.end());
    reset();
}

void world::reset()
{
    settings = {};
    faults = fault_plan{};
    calls.clear();
    random = seeded_random{};
    ids = {};
    next_student_ = first_student;
    tokens_.clear();
    refresh_tokens_.clear();
    codes_.clear();
    applications_.clear();
    classrooms_.clear();
    people_.clear();
    projects_.clear();
    messenger.reset();
    yookassa.reset();
    crypto_pay.reset();
    stripe.reset();
    webhook_log.clear();
    model = {};

    for (const auto& person : school.people)
        add_person(person.id, person.first_name, person.last_name, person.email);
    for (const auto& listed : school.courses) {
        add_classroom(listed.course, listed.project_key);
        auto& project = *find_project(listed.project_key);
        while (!listed.has_subscriptions && !project.subscriptions().empty())
            static_cast<void>(project.remove_subscription(std::string(project.subscriptions().front().code)));
    }
    if (classrooms_.empty()) {
        auto& entry = add_classroom(course::parse(data_.course), std::string(sample_key));
        add_person(entry.course.owner, "Автор", "Песочницы", "author@example.org");
        const auto& recorded = add_person(recorded_user, "Анна", "Примерова", "anna.primerova@example.org");
        entry.grades.enrol_from_recorded_row(recorded, data_.recorded_row);
    }
    applications_["sandbox-client"] = {"sandbox-client", "sandbox-secret", classrooms_.front()->course.owner};
}

classroom& world::add_classroom(course outline, const std::string& project_key)
{
    auto& entry = *classrooms_.emplace_back(std::make_unique<classroom>(std::move(outline)));
    entry.project_key = project_key;
    if (find_project(project_key) == nullptr)
        add_project(
            project_key, projects_.empty() ? "Sandbox" : "Sandbox " + std::to_string(projects_.size() + 1));
    ensure_lesson_videos(entry);
    return entry;
}

classroom* world::find_course(std::int64_t id) const
{
    const auto at = std::ranges::find_if(classrooms_, [&](const auto& c) { return c->course.id == id; });
    return at == classrooms_.end() ? nullptr : at->get();
}

base::result<classroom*> world::add_course(const course_request& request)
{
    if (find_course(request.id) != nullptr)
        return base::fail(world_errc::taken, "course " + std::to_string(request.id));
    if (applications_.contains(request.client_id))
        return base::fail(world_errc::taken, "client_id " + request.client_id);
    const auto ordinal = static_cast<std::int64_t>(classrooms_.size());
    const auto& original = classrooms_.front()->course;
    const auto source =
        std::ranges::find(classrooms_, request.copy_of, [](const auto& c) { return c->course.id; });
    if (source != classrooms_.end()) {
        auto cohort = (*source)->course.clone(request.id, (classrooms_.end() - source) * 10'000'000,
            original.learners_group + ordinal, request.same_lessons);
        if (!request.title.empty())
            cohort.title = request.title;
        return &add_classroom(std::move(cohort), (*source)->project_key);
    }
    auto copy = original.clone(
        request.id, ordinal * 10'000'000, original.learners_group + ordinal, request.same_lessons);
    if (!request.title.empty())
        copy.title = request.title;
    copy.owner = original.owner + ordinal * 10; // each course has its own author
    add_person(copy.owner, "Автор", "Песочницы", "author" + std::to_string(ordinal) + "@example.org");
    applications_[request.client_id] = {request.client_id, request.client_secret, copy.owner};
    return &add_classroom(
        std::move(copy), request.project_key.empty() ? std::string(sample_key) : request.project_key);
}

const person* world::find_person(std::int64_t id) const
{
    const auto at = people_.find(id);
    return at == people_.end() ? nullptr : at->second.get();
}

const person& world::add_person(
    std::int64_t id, std::string first_name, std::string last_name, std::string email)
{
    auto& slot = people_[id];
    if (!slot)
        slot = std::make_unique<person>();
    slot->id = id;
    slot->first_name = std::move(first_name);
    slot->last_name = std::move(last_name);
    slot->email = std::move(email);
    slot->joined_at = now();
    return *slot;
}

const enrollment& world::add_student(classroom& classroom, const student_request& request)
{
    const auto id = request.user ? *request.user : next_student_;
    next_student_ = std::max(next_student_, id + 1);
    const auto* person = find_person(id);
    if (person == nullptr) {
        const auto name_index = static_cast<std::size_t>(id);
        person = &add_person(id,
            request.first_name.empty() ? school.first_names[name_index % school.first_names.size()]
                                       : request.first_name,
            request.last_name.empty() ? school.last_names[name_index % school.last_names.size()]
                                      : request.last_name,
            request.email.empty() ? "student." + std::to_string(id) + "@example.org" : request.email);
    }
    gradebook::enrol_options options;
    options.is_teacher = request.is_teacher;
    options.class_id = request.class_id;
    options.joined_at = request.joined_at.value_or(now());
    options.viewed_at = request.viewed ? std::optional(now()) : request.viewed_at;
    options.passed_lessons = request.passed_lessons;
    return classroom.grades.enrol(*person, options);
}

base::result<gradebook::pass_result> world::pass_lesson(
    classroom& classroom, std::int64_t user, std::int64_t lesson, int tries)
{
    const auto at = now();
    const auto staleness = std::chrono::milliseconds(settings.staleness_ms);
    auto out = classroom.grades.pass_lesson(user, lesson, at, staleness, tries);
    if (!out.has_value())
        return out; // rejected, so the other courses don't change either
    for (const auto& other : classrooms_)
        if (other.get() != &classroom && other->course.find_lesson(lesson) != nullptr &&
            other->grades.find_enrollment(user) != nullptr)
            static_cast<void>(other->grades.pass_lesson(user, lesson, at, staleness, tries));
    return out;
}

base::result<gradebook::pass_result> world::pass_step(
    classroom& classroom, std::int64_t user, std::int64_t step, int tries)
{
    const auto at = now();
    const auto staleness = std::chrono::milliseconds(settings.staleness_ms);
    auto out = classroom.grades.pass_step(user, step, at, staleness, tries);
    if (!out.has_value())
        return out;
    for (const auto& other : classrooms_)
        if (other.get() != &classroom && other->course.find_step(step).step != nullptr &&
            other->grades.find_enrollment(user) != nullptr)
            static_cast<void>(other->grades.pass_step(user, step, at, staleness, tries));
    return out;
}

const application* world::find_application(std::string_view client_id) const
{
    const auto at = applications_.find(client_id);
    return at == applications_.end() ? nullptr : &at->second;
}

std::string world::issue_token(std::int64_t account)
{
    const auto at = now();
    std::erase_if(tokens_, [&](const auto& t) { return t.second.expires_at <= at; });
    auto text = base::to_hex(base::random_bytes(15));
    tokens_[text] = {account, at + std::chrono::seconds(settings.token_seconds)};
    return text;
}

std::string world::issue_refresh_token(const application& client, std::int64_t account)
{
    auto text = base::to_hex(base::random_bytes(15));
    refresh_tokens_[text] = {client.client_id, account};
    return text;
}

std::optional<std::int64_t> world::redeem_refresh_token(const std::string& text, const application& client)
{
    const auto found = refresh_tokens_.find(text);
    if (found == refresh_tokens_.end() || found->second.client_id != client.client_id)
        return std::nullopt;
    return refresh_tokens_.extract(found).mapped().account;
}

void world::revoke_tokens(std::int64_t account)
{
    const auto is_of_account = [&](const auto& entry) { return entry.second.account == account; };
    std::erase_if(tokens_, is_of_account);
    std::erase_if(refresh_tokens_, is_of_account);
}

std::string world::issue_auth_code(
    const application& client, std::int64_t account, std::string redirect_uri, std::string challenge)
{
    auto text = base::to_hex(base::random_bytes(15));
    codes_[text] = {client.client_id, std::move(redirect_uri), std::move(challenge), account,
        now() + std::chrono::minutes(1)};
    return text;
}

std::optional<std::int64_t> world::redeem_auth_code(std::string_view code, const application& client,
    std::string_view redirect_uri, const std::string& verifier)
{
    const auto at = codes_.find(std::string(code));
    if (at == codes_.end())
        return std::nullopt;
    const auto grant = std::move(at->second);
    codes_.erase(at);
    if (grant.client_id != client.client_id || grant.redirect_uri != redirect_uri ||
        grant.expires_at <= now())
        return std::nullopt;
    if (!grant.challenge.empty() && grant.challenge != base::to_base64url(base::sha256(verifier)))
        return std::nullopt;
    return grant.account;
}

std::optional<std::int64_t> world::account_of_token(std::string_view text) const
{
    const auto at = tokens_.find(std::string(text));
    if (at == tokens_.end() || at->second.expires_at <= now())
        return std::nullopt;
    return at->second.account;
}

const telegram::account* world::find_telegram_account(std::int64_t id)
{
    if (const auto* const known = messenger.find_account(id))
        return known;
    const auto* const person = find_person(id - telegram_offset);
    if (person == nullptr)
        return nullptr;
    constexpr std::int64_t any_phone = 79'900'000'000;
    telegram::account account;
    account.id = id;
    account.first_name = person->first_name;
    account.last_name = person->last_name;
    account.username = "student_" + std::to_string(person->id);
    account.language = school.language;
    account.phone = std::to_string(any_phone + person->id % 100'000'000);
    return &messenger.add_account(std::move(account));
}

project* world::find_project(std::string_view key) const
{
    const auto at = std::ranges::find_if(projects_, [&](const auto& p) { return p->key() == key; });
    return at == projects_.end() ? nullptr : at->get();
}

void world::rotate_project_key(project& rotated, const std::string& key)
{
    for (const auto& entry : classrooms_)
        if (entry->project_key == rotated.key())
            entry->project_key = key;
    rotated.set_key(key);
}

project* world::project_with_media(std::string_view code) const
{
    const auto at =
        std::ranges::find_if(projects_, [&](const auto& p) { return p->find_media(code) != nullptr; });
    return at == projects_.end() ? nullptr : at->get();
}

int world::code_series_of(const project& project) const
{
    const auto at =
        std::ranges::find_if(projects_, [&](const auto& known) { return known.get() == &project; });
    return static_cast<int>(at - projects_.begin());
}

std::string world::media_code(const project& project, std::int64_t lesson) const
{
    return make_code('V', lesson, code_series_of(project));
}

std::string world::lesson_subscription_code(const project& project, std::int64_t lesson) const
{
    return make_code('S', lesson, code_series_of(project));
}

std::string world::group_subscription_code(const project& project) const
{
    const auto series = code_series_of(project);
    if (series == 0)
        return "SBXGROUP";
    return (series < 10 ? "SBXGRP0" : "SBXGRP") + std::to_string(series);
}

project& world::add_project(std::string key, std::string name)
{
    projects_.push_back(std::make_unique<project>(std::move(key), std::move(name)));
    auto& project = *projects_.back();
    subscription group;
    group.code = group_subscription_code(project);
    group.name = school.localized("All lessons", "Все уроки", "Усі уроки");
    group.kind = subscription_kind::group;
    group.created_at = now();
    project.add_subscription(std::move(group));
    for (const auto& [code, title] : course_wide_subscriptions(school, code_series_of(project))) {
        subscription single;
        single.code = code;
        single.name = title;
        single.created_at = now();
        project.add_subscription(std::move(single));
    }
    return project;
}

void world::ensure_lesson_videos(const classroom& classroom)
{
    auto* const project = find_project(classroom.project_key);
    if (project == nullptr)
        return;
    for (const auto& section : classroom.course.sections()) {
        for (const auto& lesson : section.lessons) {
            media_item video;
            video.code = media_code(*project, lesson.id);
            if (project->find_media(video.code) != nullptr)
                continue;
            video.title = lesson.title;
            video.lesson = lesson.id;
            video.folder = make_code('F', section.id, code_series_of(*project));
            video.file = school.video_of(lesson.id);
            video.created_at = now();
            subscription single;
            single.code = lesson_subscription_code(*project, lesson.id);
            single.name = lesson.title;
            single.media = {video.code};
            single.created_at = now();
            const auto code = video.code;
            project->add_media(std::move(video));
            project->add_subscription(std::move(single));
            static_cast<void>(project->attach_media(group_subscription_code(*project), code));
            for (const auto& [wide, title] : course_wide_subscriptions(school, code_series_of(*project)))
                static_cast<void>(project->attach_media(wide, code));
        }
    }
}

} // namespace coursegate::sandbox
