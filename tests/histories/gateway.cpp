#include "gateway.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/faults/faults.hpp"
#include "coursegate/faults/readiness.hpp"
#include "identifiers.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/merges.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/sign_up.hpp"
#include "storage/accounts/users.hpp"
#include "storage/catalog/access_rules.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/unlock_dates.hpp"
#include "storage/lesson_access_batches.hpp"
#include "storage/operations/waiting_counts.hpp"
#include "storage/people/course_closures.hpp"
#include "storage/people/student_expiry.hpp"
#include "storage/student/boomstream_codes.hpp"

#include <limits>

namespace coursegate::histories {
namespace {

namespace web = web_gateway;

constexpr db::statement select_waiting{"test.select_waiting",
    "select user_id, lesson_id, state = 'overdue' as is_overdue from catalog.waiting_students",
    db::keep_plan()};
constexpr db::statement expire_counts{
    "test.expire_counts", "update catalog.waiting_counts_run set counted_at = '-infinity'"};

bool is_reported(db::transaction& tx, course_name course)
{
    const auto problems = faults::read_by_course(tx, faults::everybody);
    const auto readiness = faults::load_readiness(tx, {{id_of(course)}});
    return readiness.size() == 1 && readiness.front().overdue > 0 &&
           std::ranges::any_of(problems, [&](const faults::fault& problem) {
               if (problem.kind->name == "unlocking_stopped")
                   return true;
               return problem.course_id == id_of(course) && problem.kind->name != "course_paused" &&
                      problem.kind->name != "sweeps_late"; // No history has a stepik-sync.
           });
}

const site::actor& administrator()
{
    static const auto out = [] {
        site::actor by;
        by.principal = "admin-token";
        by.reason = "A reason.";
        return by;
    }();
    return out;
}

web::course load_course(db::transaction& tx, course_name course)
{
    return web::require_course(tx, id_of(course), "course");
}

std::optional<base::time_point> time_of(date_name date, std::chrono::minutes offset = {})
{
    const auto distance = distance_to(date);
    return distance ? std::optional(base::now() + *distance + offset) : std::nullopt;
}

void save_videos(db::transaction& tx, const model& school, lesson_name lesson)
{
    std::vector<courses::media_part> rows;
    for (const auto& [number, part] : school.lessons.at(lesson).parts) {
        auto& row = rows.emplace_back();
        row.lesson_id = id_of(lesson);
        row.part = number;
        row.boom_media = code_of(part.video);
        if (part.subscription)
            row.subscription_code = word_of(*part.subscription);
    }
    const auto course = load_course(tx, course_of(lesson));
    if (web::put_media(tx, administrator(), course, rows, id_of(lesson), /*dry_run=*/false).first_refused())
        throw std::runtime_error("the site has refused the videos");
}

void save_subscription_type(db::transaction& tx, const model& school, subscription_name subscription)
{
    for (const auto course : every<course_name>())
        web::put_subscription(tx, administrator(), load_course(tx, course), word_of(subscription),
            school.groups.contains(subscription) ? web::subscription_type::group
                                                 : web::subscription_type::single);
}

void save_unlock_date(db::transaction& tx, lesson_name lesson, const std::optional<base::time_point>& date)
{
    const auto course_id = id_of(course_of(lesson));
    web::lock_course(tx, course_id);
    auto dates = web::load_unlock_dates(tx, course_id);
    std::erase_if(dates, [&](const auto& entry) { return entry.scope_id == id_of(lesson); });
    if (date)
        dates.push_back({events::rule_scope::lesson, id_of(lesson), *date, "UTC"});
    web::put_unlock_dates(tx, administrator(), course_id, dates);
}

void unlink_stepik(db::transaction& tx, const base::uuid& user)
{
    if (web::unlink_identity(tx, administrator(), user, web::identity_provider::stepik,
            {.providers = {}, .email = true}, {}) != web::unlink_result::unlinked)
        throw std::runtime_error("the site has refused to unlink Stepik");
}

void link_stepik(db::transaction& tx, const base::uuid& user)
{
    web::identity proved;
    proved.provider = web::identity_provider::stepik;
    proved.subject = std::to_string(stepik_user_id);
    proved.verified_emails = {web::find_user(tx, user)->email};
    if (web::link_identity(tx, administrator(), user, proved) != web::link_result::linked)
        throw std::runtime_error("the site has refused to link Stepik");
}

} // namespace

gateway::gateway(school_database& database, const base::keyring& keys)
    : keys_(keys), session_(database.settings_as("web-gateway"))
{}

void gateway::connect_courses(const model& school)
{
    session_.transact([&](db::transaction& tx) {
        for (const auto& [name, course] : school.courses) {
            web::course_settings settings{.id = id_of(name), .stepik_client_id = "client"};
            settings.stepik_client_secret = base::secret("the Stepik secret");
            settings.boomstream_api_key = base::secret(boomstream_key(school.key_number));
            settings.default_subscription = word_of(course.subscription);
            web::put_course(tx, keys_, administrator(), settings, web::course_source::admin);
        }
        for (const auto subscription : every<subscription_name>())
            save_subscription_type(tx, school, subscription);
        for (const auto lesson : every<lesson_name>())
            save_videos(tx, school, lesson);
    });
}

void gateway::sign_up_student()
{
    users_.clear();
    session_.transact([&](db::transaction& tx) {
        sign_up(tx);
        sign_up(tx);
        link_stepik(tx, users_.front());
    });
}

void gateway::sign_up(db::transaction& tx)
{
    const auto email = "account" + std::to_string(users_.size()) + "@example.org";
    users_.push_back(web::sign_up_user(tx, keys_, administrator(), {}, {{email}, "", "example.org"}));
    web::apply_email_proof(tx, administrator(), users_.back());
}

void gateway::perform(const step& next, const model& before, const model& after)
{
    if (users_.size() < after.accounts.size())
        session_.transact([&](db::transaction& tx) { sign_up(tx); });
    const bool is_linking = next.kind == action::link_stepik || next.kind == action::link_to_new_account;
    if (before.stepik_owner && (is_linking || next.kind == action::unlink_stepik))
        session_.transact([&](db::transaction& tx) { unlink_stepik(tx, users_[*before.stepik_owner]); });
    session_.transact([&](db::transaction& tx) {
        if (is_linking)
            link_stepik(tx, users_[*after.stepik_owner]);
        change_course(tx, next, before, after);
        change_student(tx, next, before);
    });
}

void gateway::change_course(db::transaction& tx, const step& next, const model& before, const model& after)
{
    const auto& by = administrator();
    web::course_settings settings{.id = id_of(next.course)};
    switch (next.kind) {
    case action::set_rule:
        return web::put_rule(tx, by, load_course(tx, course_of(next.lesson)),
            {events::rule_scope::lesson, id_of(next.lesson), next.rule,
                next.rule == rule_kind::after_days ? std::optional(1) : std::nullopt});
    case action::set_date:
        return save_unlock_date(tx, next.lesson, time_of(next.date));
    case action::attach_video:
    case action::replace_video:
    case action::remove_video:
    case action::set_video_subscription:
        return save_videos(tx, after, next.lesson);
    case action::stop_replaced_video:
        return web::remove_previous_videos(tx, by, id_of(course_of(next.lesson)), id_of(next.lesson));
    case action::move_video:
        return web::move_videos(
            tx, by, load_course(tx, course_of(next.lesson)), id_of(next.lesson), id_of(next.target));
    case action::change_subscription_type:
        return save_subscription_type(tx, after, next.subscription);
    case action::end_course:
        settings.access_until = time_of(next.date);
        settings.students_losing_access = std::numeric_limits<int>::max();
        break;
    case action::pause:
    case action::resume:
        settings.state =
            next.kind == action::pause ? courses::course_state::paused : courses::course_state::connected;
        break;
    case action::enter_key:
        settings.id = id_of(*before.dead_course);
        [[fallthrough]];
    case action::rotate_key:
        settings.boomstream_api_key = base::secret(boomstream_key(after.key_number));
        break;
    case action::set_subscription:
        settings.default_subscription = word_of(next.subscription);
        break;
    default:
        return;
    }
    web::put_course(tx, keys_, by, settings, web::course_source::admin);
}

void gateway::change_student(db::transaction& tx, const step& next, const model& before)
{
    const auto& by = administrator();
    const web::staff_member staff{site::all_rights(), by.principal};
    const auto user = users_[before.named.at(next.account)];
    const std::vector<web::user_lesson> lesson{{user, id_of(next.lesson)}};
    const auto course_of_lesson = id_of(course_of(next.lesson));
    switch (next.kind) {
    case action::unlock:
    case action::lock:
        last_batch_ =
            web::create_access_batch(tx, by, next.kind == action::unlock, course_of_lesson, lesson).batch_id;
        break;
    case action::reset:
        web::reset_to_rules(tx, by, course_of_lesson, lesson);
        break;
    case action::undo:
        web::undo_access_batch(tx, by, staff.rights, last_batch_);
        break;
    case action::close_course:
        web::close_course(tx, staff, by, user, id_of(next.course));
        break;
    case action::reopen_course:
        web::reopen_course(tx, staff, by, user, id_of(next.course));
        break;
    case action::end_access:
        web::set_student_expiry(tx, staff, by, user, id_of(next.course), time_of(next.date, own_date_offset));
        break;
    case action::rotate_code:
        web::rotate_access_code(tx, keys_, by, user);
        break;
    case action::merge_into:
        web::merge_accounts(
            tx, by, user, users_[before.named.at(the_other(next.account))], web::merge_authority::full);
        break;
    case action::erase:
        web::delete_account(tx, by, user);
        break;
    default:
        break;
    }
}

void gateway::run_timer()
{
    session_.transact(web::publish_access_ended);
}

std::vector<shown_video> gateway::read_pages(const model& school)
{
    std::vector<shown_video> out;
    const auto read_lesson = [&](db::transaction& tx, account_id account,
                                 const courses::access_trail& trail) {
        const auto user = users_[account];
        for (const auto& [number, code] : web::load_boomstream_codes(tx, keys_, user, trail)) {
            const auto& part = *std::ranges::find(trail.media, number, &courses::media_part::part);
            const auto& video = courses::playing_video(trail, part);
            out.push_back({account, user, lesson_with_id(trail.lesson.id), number, video,
                courses::subscription_of(trail, part).value(), std::string(code.expose()),
                (!school.is_settled() || school.dead_course) &&
                    web::is_code_activation_pending(tx, user, video)});
        }
    };
    session_.transact([&](db::transaction& tx) {
        for (account_id account = 0; account < users_.size(); ++account) {
            if (school.accounts[account].is_deleted)
                continue;
            const auto snapshot = courses::read_student_snapshot(tx, users_[account]);
            for (const auto& course : snapshot.courses)
                courses::for_each_lesson(snapshot, course,
                    [&](const courses::visible_lesson& visible) { read_lesson(tx, account, visible.trail); });
        }
    });
    return out;
}

health_report gateway::read_health()
{
    return session_.transact([&](db::transaction& tx) {
        health_report out;
        for (const auto& row : tx.exec(select_waiting)) {
            const auto account =
                std::ranges::find(users_, db::get<base::uuid>(row, "user_id")) - users_.begin();
            const auto lesson = lesson_with_id(db::get<std::int64_t>(row, "lesson_id"));
            out.waiting.insert({static_cast<account_id>(account), lesson});
            if (db::get<bool>(row, "is_overdue"))
                out.unexplained.insert(course_of(lesson));
        }
        if (!out.unexplained.empty()) {
            tx.exec(expire_counts);
            web::count_waiting_students(tx);
            std::erase_if(out.unexplained, [&](course_name course) { return is_reported(tx, course); });
        }
        return out;
    });
}

} // namespace coursegate::histories
