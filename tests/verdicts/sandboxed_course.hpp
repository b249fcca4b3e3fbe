// A course of the lessons 11 to 14 with boomstream-grant's real workers, schema and client. They call the sandbox's
// Boomstream over HTTP. Its subscriptions GROUP1, GROUP2, SINGLE1 and SINGLE2 all hold the videos VIDEO001 to VIDEO008.
#pragma once

#include "coursegate/courses/student_snapshot.hpp"
#include "handlers/boomstream/api.hpp"
#include "storage/calls/duplicate_email_probes.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/planning/access_codes.hpp"
#include "storage/videos/free_videos.hpp"
#include "tests/fixture.hpp"
#include "tests/sample.hpp"

#include <fmt/format.h>

namespace coursegate::boomstream_grant::test {

enum class injected_fault
{
    nothing,
    lost_request,
    lost_response,
};

using video_codes = std::map<std::string, std::string>; // by video

class sandboxed_course : public world
{
public:
    static constexpr int video_count = 8;
    static std::string video_code(int number) { return "VIDEO00" + std::to_string(number); }

    // `same_email` names a sandbox::same_email_handling: what Boomstream does with a second buyer at one address.
    explicit sandboxed_course(const std::string& subscription, const std::string& same_email = "second")
    {
        sandbox_.settings.same_email = base::find_enum<sandbox::same_email_handling>(same_email).value();
        add_course(course_id, subscription, "sandbox-key");
        // The process caches a course's videos by this number, whichever database they came from.
        static int databases = 0;
        sql(fmt::format("select setval('catalog.map_versions', {}000000)", ++databases));
        sql("create table lost_calls (buyer_id uuid, call_number int)");
        add_shop();
        for (const int id : {11, 12, 13, 14})
            add_lesson(id);
        for (int n = 1; n <= video_count; ++n)
            boomstream_project().add_media({video_code(n), "A video"});
        for (const std::string code : {"GROUP1", "GROUP2", "SINGLE1", "SINGLE2"})
            set_subscription_type(code, code.starts_with("SINGLE"));
    }

    void run_with_sandbox(testkit::scenario body)
    {
        testkit::run(loop, [this] { return server_.start(); });
        boomstream_url = "http://127.0.0.1:" + std::to_string(server_.port());
        run_scenario(std::move(body));
        testkit::run(loop, [this] { return server_.stop(); });
    }

    void refuse_emails_ending_in(const std::string& suffix)
    {
        sandbox_.settings.refused_email_suffix = suffix;
    }

    sandbox::project& boomstream_project() { return *sandbox_.find_project("sandbox-key"); }

    // Both at Boomstream and in the catalog.
    void set_subscription_type(const std::string& code, bool is_single)
    {
        sandbox::subscription subscription;
        subscription.code = code;
        subscription.kind =
            is_single ? sandbox::subscription_kind::single : sandbox::subscription_kind::group;
        for (int n = 1; n <= video_count; ++n)
            subscription.media.push_back(video_code(n));
        boomstream_project().add_subscription(std::move(subscription));
        sql(fmt::format(R"(
    insert into catalog.subscriptions (course_id, subscription_code, kind) values ({}, '{}', '{}')
    on conflict (course_id, subscription_code) do update set kind = excluded.kind)",
            course_id, code, is_single ? "single" : "group"));
    }

    // Ends every backoff, and the claims of lost calls, so that the workers retry at once.
    async::task<void> skip_waits()
    {
        sql(R"(
    update access.buyers set request_deadline = now() where buyer_id in (select buyer_id from access.buyers
      where request_deadline > now() and (buyer_id, call_number) in (table lost_calls) for update skip locked);
    update access.buyers set due_at = now() where buyer_id in (select buyer_id from access.buyers
      where due_at > now() for update skip locked);
    update access.students set recheck_at = now() where user_id in (select user_id from access.students
      where recheck_at > now() for update skip locked))");
        sql(R"(
    update access.duplicate_email_probes set due_at = now() where subscription_code in (select subscription_code
      from access.duplicate_email_probes where due_at > now() for update skip locked))");
        sql(R"(
    update access.free_videos set claimed_until = now(), due_at = case when due_at is not null then now() end
    where free_video_id in (select free_video_id from access.free_videos where claimed_until > now() for update skip locked))");
        auto& daemon = *daemons.at(0);
        co_await enqueue_due_students(daemon.context);
        co_await daemon.pool.transact([](db::transaction& tx) {
            tx.wake_after_commit(email_probes_topic);
            tx.wake_after_commit(free_videos_topic);
        });
    }

    async::task<void> pass_time_until(std::string description, std::function<bool()> condition)
    {
        const auto limit = std::chrono::steady_clock::now() + 60s;
        while (!condition()) {
            if (std::chrono::steady_clock::now() > limit)
                FAIL("waited for: " << description << "\ngrants: " << dump_table("grants")
                                    << "\nbuyers: " << dump_table("buyers where state <> 'gone'"));
            co_await skip_waits();
            co_await async::sleep_for(settings.poll);
        }
    }

    async::task<void> wait_until_idle()
    {
        return pass_time_until("nothing is left to do", [this] {
            return query_number(R"(
    select count(*) from (select from access.reconcile_queue
      union all select from access.students where recheck_at is not null
      union all select from access.duplicate_email_probes where due_at is not null
      union all select from access.buyers where due_at is not null or request_deadline is not null) work)") ==
                   0;
        });
    }

    // The videos that the student's pages show as unlocked, with the codes that they give to the player.
    video_codes unlocked_videos(const base::uuid& user)
    {
        static constexpr db::statement one_snapshot{
            "test.one_snapshot", "set transaction isolation level repeatable read", db::plan_each_call};
        static constexpr db::statement select_code{"test.select_code", R"(
    select buyer_id, hash_ciphertext from access.v_buyer_hashes
    where user_id = $1 and subscription_code = $2 and coalesce(boom_media, $3) = $3 order by boom_media limit 1)"};
        return owner().transact([&](db::transaction& tx) {
            tx.exec(one_snapshot);
            video_codes out;
            const auto view = courses::read_student_snapshot(tx, user);
            for_each_lesson(view, view.courses.at(0), [&](const courses::visible_lesson& lesson) {
                if (lesson.state != courses::display_state::open)
                    return;
                for (const auto& part : lesson.trail.media) {
                    auto& code = out[part.boom_media];
                    for (const auto& row :
                        tx.exec(select_code, user, subscription_of(lesson.trail, part), part.boom_media))
                        code = decrypt_access_code(
                            keys, db::get<base::uuid>(row, "buyer_id"), db::get_bytes(row, "hash_ciphertext"))
                                   .value()
                                   .expose();
                }
            });
            return out;
        });
    }

    // What the sandbox's player decides.
    bool can_play(const std::string& media, const std::string& code)
    {
        return boomstream_project().check_playback(media, code, "a phone", base::now(), /*spend=*/false) ==
               sandbox::playback_result::plays;
    }

    std::vector<std::string> videos_playing_with(const std::string& code)
    {
        std::vector<std::string> out;
        for (int n = 1; n <= video_count; ++n)
            if (can_play(video_code(n), code))
                out.push_back(video_code(n));
        return out;
    }

    std::vector<sandbox::buyer> live_buyers_in(const std::string& subscription)
    {
        std::vector<sandbox::buyer> out;
        std::ranges::copy_if(boomstream_project().find_subscription(subscription)->buyers,
            std::back_inserter(out), &sandbox::buyer::live);
        return out;
    }

    std::function<injected_fault(const std::string& method)> inject = [](const std::string&) {
        return injected_fault::nothing;
    };
    std::map<std::string, int> calls; // by method

private:
    async::task<http::response> handle_boomstream_request(http::request& request)
    {
        const auto method = request.path_parameters.at("item");
        ++calls[method];
        const auto injected = inject(method);
        sandbox::response_info notes;
        if (injected == injected_fault::nothing)
            co_return api_.handle_request(request, notes);
        if (injected == injected_fault::lost_response)
            api_.handle_request(request, notes);
        const auto body = nlohmann::json::parse(request.body);
        const auto hmac = hmac_of_code(keys, base::secret(body.value("hash", "")));
        sql(fmt::format(R"(
    insert into lost_calls select buyer_id, call_number from access.buyers
    where request_deadline is not null and subscription_code = '{}' and hash_hmac = '\x{}')",
            body.value("code", ""), base::to_hex(hmac)));
        co_return http::response::text(502, "Bad Gateway");
    }

    static http::server_settings quiet_server_settings()
    {
        http::server_settings out;
        out.access_log = false;
        return out;
    }

    testkit::fake_clock clock_{base::now()};
    sandbox::world sandbox_{clock_, sandbox::sample_data()};
    sandbox::boomstream_api api_{sandbox_};
    http::server server_{loop.get_executor(), quiet_server_settings(),
        {{"POST", "/api/{object}/{item}",
            [this](http::request& r) { return handle_boomstream_request(r); }}}};
};

} // namespace coursegate::boomstream_grant::test
