#include "running_gateway.hpp"

#include "gateway_dependencies.hpp"

#include "handlers/catalog/environment_course.hpp"
#include "handlers/middleware/public_routes.hpp"
#include "handlers/sign_in/account_emails.hpp"
#include "handlers/student/page_updater.hpp"
#include "routes.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/event_log/feed.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/db/listener.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/openapi.hpp"

#include <boost/asio/io_context.hpp>
#include <nlohmann/json.hpp>

namespace coursegate::web_gateway::tests {
namespace {

// Views of other slices as tables that a test fills. The columns are those of the published views.
constexpr const char* fixture_views_sql = R"(
create schema fixture;
create table fixture.v_structure (course_id bigint, module_id bigint, module_position int, module_title text,
    lesson_id bigint, lesson_position int, lesson_title text, gradable_steps int, is_removed boolean default false,
    begins_at timestamptz, closes_at timestamptz);
create table fixture.v_steps (course_id bigint, lesson_id bigint, step_id bigint, position int, gradable boolean,
    max_submissions int);
create table fixture.v_blocked_lessons (course_id bigint, stepik_user_id bigint, lesson_id bigint, state text);
create table fixture.v_disabled_lessons (course_id bigint, lesson_id bigint);
create table fixture.v_enrollments (course_id bigint, stepik_user_id bigint, date_joined timestamptz,
    last_viewed timestamptz, last_read_at timestamptz, first_seen_at timestamptz, in_first_sweep boolean,
    left_at timestamptz, is_teacher boolean not null default false);
create table fixture.v_lesson_state (course_id bigint, stepik_user_id bigint, lesson_id bigint, passed boolean,
    steps_passed int, steps_total int, missing_steps bigint[], earliest_passed_at timestamptz, latest_passed_at timestamptz,
    seen_at timestamptz, backfill boolean, tried_steps bigint[], submission_counts int[], steps_in_review bigint[],
    in_review_since timestamptz);
create table fixture.v_course_health (course_id bigint, ok boolean, problems text[], token_state text,
    can_view_grades boolean, has_learners_group boolean, last_good_sweep_at timestamptz, structure_synced_at timestamptz,
    last_error text, checked_at timestamptz, students int, pages_done int, pages_expected int,
    reasons jsonb, problem_names text[]);
create table fixture.v_sync_requests (request_id uuid, course_id bigint, stepik_user_id bigint, requested_at timestamptz,
    finished_at timestamptz, outcome text, detail text);
create table fixture.v_email_lookups (user_id uuid, course_id bigint, looked_up_at timestamptz, outcome text,
    next_at timestamptz, stepik_user_id bigint);
create table fixture.v_grants (grant_id uuid, user_id uuid, course_id bigint, lesson_id bigint, subscription_code text,
    boom_media text, state text, cause text, priority text, attempts int, provider_reason text, next_attempt_at timestamptz,
    earliest_passed_at timestamptz, latest_passed_at timestamptz, seen_at timestamptz, queued_at timestamptz,
    requested_at timestamptz, request_deadline timestamptz, confirmed_at timestamptz, revoked_at timestamptz, revoked_by text,
    revoke_reason text, end_date timestamptz, buyer_ref text, updated_at timestamptz, entitled_by text,
    has_lapsed boolean not null default false, videos text[] not null default '{}', has_group_code boolean not null default true,
    held_since timestamptz not null default now(), revocation_kind text);
-- What boomstream-grant would have recorded for these grants.
create view fixture.v_recorded_unlocks as
    select hashtext(g::text) as unlock_id, user_id, course_id, lesson_id, 'stays_open' as basis, entitled_by,
        (select stepik_user_id from accounts.v_stepik_links where user_id = coalesce(u.merged_into, u.id) and cause = 'on_pass'
            and coalesce(course_id = any (course_ids), true) order by unlinked_at desc limit 1) as stepik_user_id, held_since as unlocked_at,
        case when cause = 'manual' then md5(g::text)::uuid end as request_id, state not in ('pending', 'failed') as is_sent
    from fixture.v_grants g left join accounts.users u on u.id = g.user_id
    where state <> 'revoked' and revoked_by is null or revocation_kind = 'entitlement_ended';
create table fixture.v_entitlements (slice text, user_id uuid, course_id bigint, lesson_id bigint, since timestamptz,
    until timestamptz, source text, cause text, follows_unlock_rules boolean not null default false);
create table fixture.v_reserved_courses (slice text, course_id bigint, since timestamptz, path text, free_lessons bigint[]);
create table fixture.v_lesson_decision (user_id uuid, course_id bigint, lesson_id bigint, open boolean, reason text,
    detail text, decided_at timestamptz, closed_by text, close_reason text, granted_by text, grant_reason text);
create table fixture.v_provider_health (course_id bigint, ok boolean, problem text, last_ok_at timestamptz, circuit text,
    rate_per_second double precision, pending_new_grants int, pending_backfill_grants int, reasons jsonb);
create table fixture.v_pending_expiry_updates (course_id bigint, waiting int);
create table fixture.v_audits (request_id uuid, course_id bigint, dry_run boolean, state text, missing int, extra int,
    wrong_expiry_count int, repaired int, started_at timestamptz, finished_at timestamptz, findings jsonb,
    detail text);
create table fixture.v_requests (request_id uuid, kind text, user_id uuid, course_id bigint, lesson_id bigint, state text,
    detail text, at timestamptz, requested_at timestamptz, message_to_student text);
create table fixture.v_buyer_requests (request_id uuid, user_id uuid, course_id bigint, state text, detail text,
    at timestamptz);
create table fixture.v_external_buyers (external_buyer_id uuid, course_id bigint, subscription_code text, email text,
    ends_at timestamptz, is_ignored boolean, found_at timestamptz);
create table fixture.v_exhausted_activations (user_id uuid, course_id bigint, subscription_code text, activations_exhausted_at timestamptz,
    renew boolean, boom_media text);
create table fixture.v_audit_findings (course_id bigint, kind text, subscription_code text, buyers int, detail text,
    since timestamptz);
create table fixture.v_waiting_calls (course_id bigint, unlock_count int, lock_count int, update_count int);
create table fixture.v_buyer_hashes (user_id uuid, subscription_code text, buyer_id uuid, hash_ciphertext bytea, boom_media text);
create table fixture.v_media (course_id bigint, boom_media text, seconds int, poster_id uuid, title text);
create table fixture.v_free_video_problems (course_id bigint, lesson_id bigint, boom_media text, position int,
    problem text, detail text);
create table fixture.v_free_lessons (course_id bigint, lesson_id bigint);
create table fixture.v_free_videos (course_id bigint, lesson_id bigint, part int, boom_media text, hash text);
create table fixture.v_media_versions (course_id bigint, version bigint);
create table fixture.v_posters (poster_id uuid, course_id bigint, boom_media text, poster bytea);
create table fixture.v_public_courses (course_id bigint);
create table fixture.v_covers (course_id bigint, cover_id uuid, cover bytea);
create table fixture.v_notifications (user_id uuid, course_id bigint, lesson_id bigint, channel text, notified_at timestamptz);
-- A structure never changes without the time of its reading: stepik-sync writes both in one transaction.
create function fixture.note_reading() returns trigger language plpgsql as
    'BEGIN UPDATE fixture.v_course_health SET structure_synced_at = clock_timestamp(); RETURN NULL; END';
create trigger reading after insert or update or delete on fixture.v_structure execute function fixture.note_reading();
create trigger reading after insert or update or delete on fixture.v_steps execute function fixture.note_reading();
)";

// Replaces each view in place, so that the views which read it stay. A column that its table lacks is null.
constexpr const char* read_fixture_tables_sql = R"(
do $$ declare v record; begin
    for v in select published.oid::regclass as name, fake.oid::regclass as source, string_agg(format('%s::%s as %I',
            coalesce(quote_ident(f.attname), 'null'), format_type(a.atttypid, a.atttypmod), a.attname), ', ' order by a.attnum) as list
        from pg_class fake join pg_class published using (relname) join pg_attribute a on a.attrelid = published.oid
        left join pg_attribute f on f.attrelid = fake.oid and f.attname = a.attname
        where fake.relnamespace = 'fixture'::regnamespace
            and published.relnamespace::regnamespace::text in ('learning', 'access', 'telegram') group by 1, 2
    loop
        execute format('create or replace view %s as select %s from %s', v.name, v.list, v.source);
    end loop;
end $$;
)";

// Admins need a second factor, for each session and for the bot in their name. These triggers supply it,
// except in the tests of the second factor itself (disable_auto_second_factor).
constexpr const char* pass_second_factors_sql = R"(
    create function public.show_factor() returns trigger language plpgsql as
        $$ begin new.second_factor_verified_at = now(); return new; end $$;
    create function public.open_bot() returns trigger language plpgsql as $$ begin
        insert into accounts.second_factors (user_id, secret_ciphertext, confirmed_at, bot_unlocked_until)
            values (new.user_id, '', now(), 'infinity') on conflict do nothing;
        return null; end $$;
    create trigger show_factor before insert on accounts.sessions for each row execute function public.show_factor();
    create trigger open_bot after insert on accounts.user_roles for each row when (new.role = 'admin')
        execute function public.open_bot();)";

testkit::test_schema gateway_test_schema(bool fake_other_slices)
{
    const auto other_slices =
        fake_other_slices ? std::string(fixture_views_sql) + read_fixture_tables_sql : "";
    return {pass_second_factors_sql + other_slices};
}

db::settings with_db_limits(db::settings settings)
{
    settings.connections = 3;
    return settings;
}

http::server_settings quiet_settings(const pages& site)
{
    http::server_settings out;
    out.access_log = false;
    out.render_error = [&site](const http::request& request, http::response& response) {
        render_server_error(site, request, response);
    };
    return out;
}

http::client_settings test_client_settings()
{
    http::client_settings out;
    out.circuit_after = 1000; // tests cause 5xx on purpose
    return out;
}

const nlohmann::json* find_by_json_pointer(const nlohmann::json& document, const std::string& pointer)
{
    const nlohmann::json::json_pointer at(pointer);
    return document.contains(at) ? &document.at(at) : nullptr;
}

} // namespace

std::string json_document::at(const std::string& pointer) const
{
    const auto j = nlohmann::json::parse(text, nullptr, false);
    const auto* found = find_by_json_pointer(j, pointer);
    if (found == nullptr)
        return "(nothing)";
    return found->is_string() ? found->get<std::string>() : found->dump();
}

std::size_t json_document::size(const std::string& pointer) const
{
    const auto j = nlohmann::json::parse(text, nullptr, false);
    const auto* found = find_by_json_pointer(j, pointer);
    return found == nullptr ? 0 : found->size();
}

bool json_document::has(const std::string& pointer) const
{
    return find_by_json_pointer(nlohmann::json::parse(text, nullptr, false), pointer) != nullptr;
}

std::vector<std::string> json_document::pluck(const std::string& list, const std::string& member) const
{
    std::vector<std::string> out;
    for (std::size_t i = 0; i < size(list); ++i)
        out.push_back(at(list + "/" + std::to_string(i) + "/" + member));
    return out;
}

std::string with_member(const std::string& json, const std::string& member, const std::string& value)
{
    auto out = nlohmann::json::parse(json);
    out[member] = nlohmann::json::parse(value);
    return out.dump();
}

base::keyring test_keys()
{
    return base::keyring(base::secret(base::to_base64(std::string(32, 'k'))));
}

std::string reply::error_summary() const
{
    const auto field = at("/field");
    return std::to_string(status) + " " + at("/error") + " " + (field == "(nothing)" ? "" : field);
}

struct running_gateway::impl
{
    impl(std::optional<course_settings> environment, bool fake_other_slices)
        : database(gateway_test_schema(fake_other_slices)), keys(test_keys()),
          db(loop.get_executor(), with_db_limits(database.settings_as("web-gateway"))),
          listener(loop.get_executor(), database.settings_as("web-gateway")), feed(loop.get_executor(), db),
          from_environment(db, keys, environment),
          parts(loop.get_executor(), db, keys, feed, base::secret(token), std::move(environment)),
          updater(loop.get_executor(), db, feed, parts.visitors.live, "test"),
          server(loop.get_executor(), quiet_settings(parts.site), routes(parts.shared)),
          client(loop.get_executor(), test_client_settings())
    {
        parts.shared.daemons.push_back({"telegram-bot", base::secret(token_of_bot)});
    }

    async::task<reply> send_request(
        std::string method, std::string target, std::string body, header_list headers, bool with_token)
    {
        http::client_request request;
        request.method = method;
        request.url = "http://127.0.0.1:" + std::to_string(server.port()) + target;
        request.body = body;
        if (with_token)
            request.headers.set("Authorization", std::string("Bearer ") + token);
        for (const auto& [name, value] : headers)
            request.headers.set(name, value);
        const auto answered = co_await client.send(request);
        if (!answered.has_value())
            throw std::runtime_error(method + " " + target + ": " + answered.error().detail);
        reply out;
        out.status = answered->status;
        out.headers = answered->headers;
        out.text = answered->body;
        const auto json = out.text.empty() ? nlohmann::json() : nlohmann::json::parse(out.text);
        INFO(method << " " << target << " " << body << "\n-> " << out.status << " " << out.text);
        const bool is_dry_run = json.is_object() && json.size() == 2 && json.contains("changes");
        CHECK((is_dry_run ||
               testkit::openapi::instance().validate_response(method, target, out.status, json) == ""));
        const bool has_tag = out.headers.has("ETag");
        CHECK(has_tag == (method == "GET" && out.status < 400));
        CHECK(out.headers.get("Cache-Control").value_or("") == (has_tag ? "private, no-cache" : "no-store"));
        co_return out;
    }

    testkit::database database;
    boost::asio::io_context loop;
    base::keyring keys;
    db::pool db;
    db::listener listener;
    feed_reader feed;
    environment_course from_environment;
    gateway_dependencies parts;
    page_updater updater;
    http::server server;
    http::client client;
};

void running_gateway::set_up_providers(const provider_settings& settings)
{
    auto& parts = impl_->parts;
    parts.providers = identity_providers(parts.web, settings);
    parts.shared.urls = make_site_urls(settings, parts.shared.urls.player);
}

void running_gateway::set_up_passwords()
{
    mail::settings nowhere;
    nowhere.url = base::secret("smtp://127.0.0.1:1");
    nowhere.from = "site@example.org";
    impl_->parts.passwords.mail = nowhere;
    if (impl_->parts.shared.urls.site.empty())
        impl_->parts.shared.urls.site = "https://site.example.org";
}

void running_gateway::send_email()
{
    auto& parts = impl_->parts;
    mail::queue outgoing(
        impl_->loop.get_executor(), impl_->db, parts.passwords.mail, account_email_hooks(parts.shared));
    run([&]() -> async::task<void> {
        co_await outgoing.send_next();
        co_await outgoing.stop();
    });
}

std::optional<queued_email> running_gateway::take_email()
{
    std::optional<queued_email> out;
    auto body = [&](db::transaction& tx) {
        if (const auto due = mail::claim_due_email(tx))
            out = queued_email{due->kind, due->to, current_recipient_email(tx, *due), due->language,
                decrypt_email_token(keys(), *due).expose(), due->attempt_count};
    };
    run([&]() -> async::task<void> { co_await impl_->db.transact(body); });
    return out;
}

void running_gateway::disable_auto_second_factor()
{
    sql("drop trigger show_factor on accounts.sessions; drop trigger open_bot on accounts.user_roles");
}

void running_gateway::set_api_rate_limit(int per_minute)
{
    impl_->parts.api_limits = rate_limiter(per_minute);
}

running_gateway::running_gateway(std::optional<course_settings> environment, bool fake_other_slices)
    : impl_(std::make_unique<impl>(std::move(environment), fake_other_slices))
{
    impl_->listener.on_notification(std::string(feed_channel), [this] { impl_->feed.wake(); });
    impl_->listener.on_notification(
        std::string(session_channel), [this] { impl_->updater.recheck_sessions(); });
    run([this]() -> async::task<void> {
        co_await impl_->db.start();
        co_await impl_->from_environment.start();
        co_await impl_->listener.start();
        co_await impl_->feed.start();
        co_await impl_->updater.start();
        co_await impl_->parts.broker_threads.start();
        co_await impl_->parts.passwords.hashing.start();
        co_await impl_->server.start();
    });
}

running_gateway::~running_gateway()
{
    stop();
}

void running_gateway::stop()
{
    run([this]() -> async::task<void> {
        co_await impl_->server.stop();
        co_await impl_->parts.broker_threads.stop();
        co_await impl_->parts.passwords.hashing.stop();
        co_await impl_->updater.stop();
        co_await impl_->feed.stop();
        co_await impl_->listener.stop();
        co_await impl_->db.stop();
    });
}

void running_gateway::run(testkit::scenario body)
{
    testkit::run_void(impl_->loop, std::move(body), std::chrono::seconds(60));
}

reply running_gateway::call(const std::string& method, const std::string& target, const std::string& body,
    const header_list& headers, bool with_token)
{
    reply out;
    run([&]() -> async::task<void> {
        out = co_await impl_->send_request(method, target, body, headers, with_token);
    });
    return out;
}

std::vector<reply> running_gateway::call_concurrently(
    const std::vector<std::string>& methods_and_targets, const std::string& body, const header_list& headers)
{
    std::vector<reply> out(methods_and_targets.size());
    async::task_group gate(impl_->loop.get_executor());
    run([&]() -> async::task<void> {
        for (std::size_t i = 0; i < out.size(); ++i)
            gate.spawn("request", [&, i]() -> async::task<void> {
                const auto& method_and_target = methods_and_targets[i];
                const auto space = method_and_target.find(' ');
                out[i] = co_await impl_->send_request(method_and_target.substr(0, space),
                    method_and_target.substr(space + 1), body, headers, true);
            });
        co_await gate.close(/*cancel=*/false);
    });
    return out;
}

void running_gateway::sql(const std::string& script)
{
    impl_->database.sql(script);
}

std::string running_gateway::query_value(const std::string& query)
{
    return impl_->database.query_value(query);
}

int running_gateway::count_rows(const std::string& from)
{
    return std::stoi(query_value("select count(*) from " + from));
}

std::string running_gateway::database_snapshot()
{
    std::string out;
    for (const auto* table : {"accounts.users", "accounts.audit_log", "accounts.requests", "accounts.outbox",
             "accounts.idempotency_keys", "accounts.user_roles", "accounts.sessions",
             "accounts.sign_in_failures", "accounts.play_links", "accounts.sign_in_links",
             "accounts.email_links", "accounts.telegram_links", "accounts.telegram_codes", "catalog.courses",
             "catalog.subscriptions", "catalog.lesson_media", "catalog.access_rules", "accounts.team_members",
             "accounts.seller_permissions", "accounts.team_invitations", "catalog.transfers"})
        out += query_value(
            std::string("select coalesce(string_agg(t::text, E'\\n' order by t::text), '') from ") + table +
            " t");
    return out;
}

json_document running_gateway::last_event(const std::string& type)
{
    json_document out;
    out.text =
        query_value("select body from accounts.outbox where type = '" + type + "' order by id desc limit 1");
    REQUIRE(out.text != "(none)");
    return out;
}

int running_gateway::count_events(const std::string& type)
{
    return count_rows("accounts.outbox where type = '" + type + "'");
}

json_document running_gateway::last_audit()
{
    json_document out;
    out.text = query_value("select to_jsonb(a)::text from accounts.audit_log a order by id desc limit 1");
    return out;
}

void running_gateway::restart_with(course_settings environment)
{
    environment_course again(impl_->db, impl_->keys, std::move(environment));
    run([&]() -> async::task<void> { co_await again.start(); });
}

void running_gateway::cut_connections(bool shut_out)
{
    const auto role = slices::find("web-gateway").role();
    if (shut_out)
        sql("revoke connect on database " + query_value("select current_database()") + " from " + role);
    query_value("select count(pg_terminate_backend(pid)) from pg_stat_activity where usename = '" + role +
                "' and datname = current_database()");
}

void running_gateway::allow_connections()
{
    sql("grant connect on database " + query_value("select current_database()") + " to " +
        slices::find("web-gateway").role());
}

void running_gateway::add_course(std::int64_t course_id)
{
    const auto id = std::to_string(course_id);
    const auto created = call("PUT", "/v1/courses/" + id,
        R"({"title": "Course )" + id + R"(", "stepik_client_id": "client", "stepik_client_secret": "secret",
            "boomstream_api_key": "key"})");
    REQUIRE(created.status == 201);
    sql("insert into fixture.v_public_courses values (" + id + ")");
    sql(R"(
    insert into fixture.v_structure (course_id, module_id, module_position, module_title, lesson_id,
        lesson_position, lesson_title, gradable_steps) values
      ()" +
        id + ", 50, 1, 'Basics', 501, 1, 'Hello', 3), (" + id +
        ", 50, 1, 'Basics', 502, 2, 'Loops', 5),"
        " (" +
        id + ", 51, 2, 'More', 503, 1, 'Theory', 0), (" + id +
        ", 51, 2, 'More', 504, 2, 'Tasks', 2);"
        " insert into fixture.v_course_health values (" +
        id +
        ", true, '{}', 'good', true, true, now(), now(), null,"
        " now(), 10, 1, 1);");
}

std::string running_gateway::add_user_with_code(
    const std::string& email, const std::string& code, const std::string& more)
{
    const auto created = call(
        "POST", "/v1/users", R"({"email": ")" + email + R"(", "boom_code": ")" + code + "\"" + more + "}");
    REQUIRE(created.status == 201);
    return created.at("/id");
}

std::string running_gateway::add_user(const std::string& email, std::int64_t stepik_user_id)
{
    auto body = R"({"email": ")" + email + "\"}";
    if (stepik_user_id != 0)
        body = with_member(body, "stepik_user_id", std::to_string(stepik_user_id));
    const auto created = call("POST", "/v1/users", body);
    REQUIRE(created.status == 201);
    return created.at("/id");
}

db::settings running_gateway::settings() const
{
    return impl_->database.settings_as("web-gateway");
}

async::executor running_gateway::executor()
{
    return impl_->loop.get_executor();
}

db::pool& running_gateway::db()
{
    return impl_->db;
}

gateway& running_gateway::wiring()
{
    return impl_->parts.shared;
}

feed_reader& running_gateway::feed()
{
    return impl_->feed;
}

const base::keyring& running_gateway::keys() const
{
    return impl_->keys;
}

int running_gateway::port() const
{
    return impl_->server.port();
}

} // namespace coursegate::web_gateway::tests
