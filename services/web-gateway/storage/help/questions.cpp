#include "storage/help/questions.hpp"

#include "domain/errors.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/plain_text.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(question_course, (), (course_id, title))

namespace {

using texts::msg;

constexpr std::size_t max_question_length = 2000; // with its heading it fits a message of Telegram
constexpr int max_questions_per_day = 5;
constexpr int max_daily_question_messages = 20;
constexpr int max_thread_messages = 40; // the staff may add ten more

// Anybody can ask about any course ID, so the asker ($2) gets only a title that they may know.
constexpr db::statement select_questions{"accounts.select_questions", R"(
    with found as (select * from accounts.questions
      where ($1::uuid is null or question_id = $1) and ($2::uuid is null or user_id = $2)
        and ($3::bigint[] is null or course_id = any ($3)) and ($4::boolean is null or (waiting_since is not null) = $4)
      order by waiting_since, last_at desc, question_id limit $5 offset $6)
    select q.*, q.bot <> '' as replies_in_bot,
      case when $2 is null or e.user_id is not null or c.course_id in (select course_id from catalog.v_listed_courses)
          or exists (select from access.v_grants g where g.user_id = u.id and g.course_id = q.course_id)
        then coalesce(nullif(c.title, ''), c.course_id::text, '') else '' end as course,
      coalesce((select s.lesson_title from learning.v_structure s
        where s.course_id = q.course_id and s.lesson_id = q.lesson_id), '') as lesson,
      coalesce(nullif(trim(u.first_name || ' ' || u.last_name), ''), '@' || nullif(u.telegram_username, ''),
        case when u.email like '%.invalid' then split_part(u.email, '@', 1) else u.email end) as asker,
      exists (select from accounts.v_course_students s where s.user_id = u.id and s.course_id = q.course_id)
        or exists (select from access.v_grants g where g.user_id = u.id and g.course_id = q.course_id) as is_student,
      p.passed, p.lessons
    from found q join accounts.users u on u.id = q.user_id left join catalog.courses c using (course_id)
    left join accounts.v_user_enrollments e on e.user_id = u.id and e.course_id = q.course_id
    cross join accounts.course_progress(q.course_id, u.id, e.stepik_user_id) p
    order by q.waiting_since, q.last_at desc, q.question_id)"};

constexpr db::statement select_question_messages{"accounts.select_question_messages", R"(
    select m.*, coalesce(trim(u.first_name || ' ' || u.last_name), '') as writer
    from accounts.question_messages m left join accounts.users u on u.id = m.written_by
    where m.question_id = any ($1::uuid[]) order by m.ordinal)"};

// $1: the named course; $2: the person's own.
constexpr db::statement select_courses_to_ask{"accounts.select_courses_to_ask", R"(
    select course_id, title from (
      select course_id, count(*) over () as choices,
        case when course_id = any ($2::bigint[]) or course_id in (select course_id from catalog.v_listed_courses)
          then coalesce(nullif(title, ''), course_id::text) else '' end as title
      from catalog.courses
      where case when exists (select from catalog.courses where course_id = $1) then course_id = $1
        when cardinality($2) > 0 then course_id = any ($2) else state = 'connected' end) c
    where title <> '' or choices = 1
    order by 2, 1)"};

// Serializes one person's messages, so that the daily limits hold, and blocks a concurrent deletion of the account.
constexpr db::statement lock_asker{"accounts.lock_asker",
    R"(
    select pg_advisory_xact_lock(hashtextextended('accounts.asker/' || mailbox_id, 0))
    from accounts.users where id = $1 and deleted_at is null for no key update)"};

constexpr db::statement lock_question{
    "accounts.lock_question", "select from accounts.questions where question_id = $1 for update"};

constexpr db::statement count_asked_today{"accounts.count_asked_today", R"(
    select count(*)::int as messages, (count(*) filter (where m.ordinal = 1))::int as questions
    from accounts.questions q join accounts.question_messages m using (question_id)
    where q.user_id = any (array(select other_id from accounts.v_same_person where user_id = $1) || $1::uuid)
      and not m.is_answer and m.written_at > now() - interval '1 day')"};

constexpr db::statement insert_question{"accounts.insert_question", R"(
    insert into accounts.questions (question_id, user_id, course_id, bot, lesson_id, homework_number)
    select $1, $2, $3, '', $4, $5 where $3::bigint is null or exists (select from catalog.courses where course_id = $3))"};

constexpr db::statement insert_question_message{"accounts.insert_question_message", R"(
    insert into accounts.question_messages (message_id, question_id, ordinal, is_answer, written_by, text)
    values ($1, $2, $3, $4, $5, $6))"};

constexpr db::statement update_question_asked{"accounts.update_question_asked", R"(
    update accounts.questions set bot = $2, waiting_since = coalesce(waiting_since, now()), last_at = now()
    where question_id = $1)"};

constexpr db::statement update_question_answered{"accounts.update_question_answered", R"(
    update accounts.questions set last_at = now(), waiting_since = case when exists (
        select from accounts.question_messages where question_id = $1 and ordinal > $2 and not is_answer) then waiting_since end
    where question_id = $1)"};

// The school's admins answer for the school, and for a course without an author or a team member who may answer.
constexpr db::statement select_answerers{"accounts.select_answerers", R"(
    with own as (select user_id from accounts.user_roles where role = 'author' and course_id = $1
      union select user_id from accounts.v_team_members where course_id = $1 and 'students' = any (permissions))
    select user_id from own
    union select user_id from accounts.user_roles where role = 'admin' and not exists (select from own))"};

constexpr db::statement update_asker{
    "accounts.update_asker", "update accounts.questions set user_id = $1 where user_id = $2"};

constexpr db::statement delete_questions_of{"accounts.delete_questions_of", R"(
    with asked as (delete from accounts.questions where user_id = $1),
      listed as (delete from accounts.faq_entries where list = 'author/' || $1)
    update accounts.question_messages set written_by = null where written_by = $1)"};

constexpr db::statement delete_old_questions{"accounts.delete_old_questions", R"(
    delete from accounts.questions where question_id in (select question_id from accounts.questions
      where last_at < now() - interval '180 days' limit $1))"};

question_thread require_question(db::transaction& tx, const question_search& search)
{
    auto found = find_questions(tx, search);
    if (found.empty())
        throw not_found("Question not found.", "question_id");
    return std::move(found.front());
}

// Returns the `deduplication_key` of the notifications about the message. telegram-bot uses it to find the message text.
std::string add_question_message(db::transaction& tx, const question_thread& question, bool is_answer,
    const std::optional<base::uuid>& written_by, const std::string& entered)
{
    const auto text = validate_plain_text(entered, "text", max_question_length);
    const auto ordinal = static_cast<int>(question.messages.size()) + 1;
    if (ordinal > max_thread_messages + (is_answer ? 10 : 0))
        throw limit_reached("text",
            {std::string(
                 msg("This conversation has reached its message limit. Start a new question to continue.")),
                {}});
    const auto message_id = base::new_uuid();
    tx.exec(insert_question_message, message_id, question.question_id, ordinal, is_answer, written_by, text);
    return "question/" + base::to_string(message_id);
}

std::string_view question_subject_text(const question_thread& question)
{
    if (!question.course_id)
        return msg("This is a general question for the school.");
    if (question.homework_number)
        return msg("The question is about submission #{number} in “{course}”.");
    return question.lesson_id ? msg("The question is about the lesson “{lesson}” in “{course}”.")
                              : msg("The question is about “{course}”.");
}

void notify_staff_of_question(
    db::transaction& tx, const question_thread& question, const std::string& deduplication_key)
{
    for (const auto& row : tx.exec(select_answerers, question.course_id)) {
        events::notification_requested notification(events::sender::school(),
            db::get<base::uuid>(row, "user_id"), deduplication_key, msg("You have a new question"),
            question_subject_text(question));
        if (question.course_id)
            notification.values["course"] = question.course;
        if (question.homework_number)
            notification.values["number"] = std::to_string(*question.homework_number);
        else if (question.lesson_id)
            notification.values["lesson"] = question.lesson;
        notification.course_id = question.course_id;
        notification.about_user_id = question.user_id;
        notification.set_link(
            "/admin/questions/" + base::to_string(question.question_id), msg("Reply on the site"));
        outbox::add(tx, service_name, notification);
    }
}

void notify_asker_of_answer(
    db::transaction& tx, const question_thread& question, const std::string& deduplication_key)
{
    events::notification_requested notification(events::sender::reply(), question.user_id, deduplication_key,
        msg("Your question has been answered"),
        msg("If anything is still unclear, reply in the same conversation."));
    notification.course_id = question.course_id;
    // A person who asked in the bot gets the reply there even if they have turned notifications off.
    notification.urgent = question.replies_in_bot;
    notification.set_link(
        "/help/questions/" + base::to_string(question.question_id), msg("View conversation"));
    outbox::add(tx, service_name, notification);
}

} // namespace

std::vector<question_thread> find_questions(db::transaction& tx, const question_search& search)
{
    auto out = db::read_all<question_thread>(tx.exec(select_questions, search.question_id, search.asker,
        search.courses, search.is_unanswered, search.limit, search.skipped));
    std::vector<base::uuid> ids;
    for (const auto& q : out)
        ids.push_back(q.question_id);
    if (!ids.empty())
        for (const auto& row : tx.exec(select_question_messages, ids))
            std::ranges::find(out, db::get<base::uuid>(row, "question_id"), &question_thread::question_id)
                ->messages.push_back(db::read<question_message>(row));
    return out;
}

question_thread load_own_question(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& question_id)
{
    return require_question(tx, {.question_id = question_id, .asker = user_id});
}

question_thread question_for_staff(
    db::transaction& tx, const staff_rights& rights, const base::uuid& question_id)
{
    return require_question(tx, {.question_id = question_id, .courses = rights.viewable_courses()});
}

std::vector<question_course> list_question_courses(
    db::transaction& tx, const base::uuid& user_id, const std::optional<std::int64_t>& requested_course)
{
    std::vector<std::int64_t> own;
    if (!user_id.is_nil())
        for (const auto& c : courses::read_student_snapshot(tx, user_id).courses)
            own.push_back(c.course.id);
    return db::read_all<question_course>(tx.exec(select_courses_to_ask, requested_course, own));
}

std::optional<std::string> find_own_lesson_title(db::transaction& tx, const base::uuid& user_id,
    std::optional<std::int64_t> course_id, std::int64_t lesson_id)
{
    for (const auto& c : courses::read_student_snapshot(tx, user_id).courses)
        if (c.course.id == course_id && c.syllabus->index_by_lesson.contains(lesson_id))
            return c.syllabus->lessons.at(c.syllabus->index_by_lesson.at(lesson_id)).lesson.name();
    return std::nullopt;
}

base::uuid ask_question(db::transaction& tx, const new_question& params)
{
    if (tx.exec(lock_asker, params.user_id).empty())
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.");
    const auto today = tx.exec(count_asked_today, params.user_id)[0];
    if (db::get<int>(today, "messages") >= max_daily_question_messages ||
        (!params.follows && db::get<int>(today, "questions") >= max_questions_per_day))
        throw limit_reached("text",
            {std::string(msg(
                 "You have reached the daily message limit. Please wait for a reply, or try again tomorrow.")),
                {}});
    if (params.lesson_id && !find_own_lesson_title(tx, params.user_id, params.course_id, *params.lesson_id))
        throw request_error(error_kind::not_found, slug::lesson_not_found, "Lesson not found.", "lesson_id");
    const auto id = params.follows.value_or(base::new_uuid());
    if (!params.follows && tx.exec(insert_question, id, params.user_id, params.course_id, params.lesson_id,
                                 params.homework_number)
                                   .affected_rows() == 0)
        throw request_error(error_kind::not_found, slug::course_not_found, "Course not found.", "course_id");
    tx.exec(lock_question, id);
    const auto question = load_own_question(tx, params.user_id, id);
    const auto deduplication_key =
        add_question_message(tx, question, /*is_answer=*/false, /*written_by=*/std::nullopt, params.text);
    tx.exec(update_question_asked, id, params.bot);
    if (!question.waiting_since)
        notify_staff_of_question(tx, require_question(tx, {.question_id = id}), deduplication_key);
    return id;
}

bool may_answer(const staff_rights& rights, const question_thread& question)
{
    return rights.can_edit(question.course_id.value_or(0));
}

void answer_question(db::transaction& tx, const actor& by, const staff_member& staff,
    const base::uuid& question_id, const std::optional<std::string>& text,
    const std::optional<int>& seen_messages)
{
    tx.exec(lock_question, question_id);
    const auto question = question_for_staff(tx, staff.rights, question_id);
    if (!may_answer(staff.rights, question))
        throw request_error(
            error_kind::forbidden, slug::forbidden, "You do not have permission to answer this question.");
    if (!text && !question.waiting_since)
        return;
    if (text)
        notify_asker_of_answer(
            tx, question, add_question_message(tx, question, /*is_answer=*/true, staff.user_id, *text));
    tx.exec(update_question_answered, question_id,
        seen_messages.value_or(static_cast<int>(question.messages.size())));
    write_audit(tx, by, text ? "question.answer" : "question.close",
        question.course_id ? "course/" + std::to_string(*question.course_id) : "school", nullptr,
        {{"question_id", base::to_string(question_id)}});
}

void move_questions(db::transaction& tx, const base::uuid& target_id, const base::uuid& source_id)
{
    tx.exec(lock_asker, source_id);
    tx.exec(update_asker, target_id, source_id);
}

void delete_user_questions(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_questions_of, user_id);
}

int purge_questions(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_questions, limit).affected_rows());
}

} // namespace coursegate::web_gateway
