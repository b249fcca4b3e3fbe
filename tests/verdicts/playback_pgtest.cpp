// Random histories over both types of subscription, while a quarter of all calls fail: passes, purchases, refunds,
// manual requests, new codes, and videos that change their lesson or subscription.
//
// After every step, each video that a page shows as unlocked plays. Whenever the work is done, the pages show what the
// history has unlocked, and no code in a single subscription plays anything else. TEST_SEED=<seed> runs six other
// histories.
#include "sandboxed_course.hpp"

#include <array>
#include <cstdlib>
#include <random>

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

const std::vector<std::string> all_subscriptions{"GROUP1", "GROUP2", "SINGLE1", "SINGLE2"};

struct simulated_student
{
    base::uuid id{};
    std::int64_t stepik_id = 0;
    bool has_bought = false;
    std::set<int> passed{};
    std::map<int, bool> requested{}; // the last manual request for each lesson

    bool may_watch(int lesson) const
    {
        return requested.contains(lesson) ? requested.at(lesson) : has_bought || passed.contains(lesson);
    }
};

class random_history : public sandboxed_course
{
public:
    random_history(std::uint64_t seed, const std::string& subscription, const std::string& same_email)
        : sandboxed_course(subscription, same_email), steps_(seed), faults_(seed),
          replaces_codes_(same_email == "replaced")
    {
        settings.poll = 20ms;
        for (const int stepik_id : {101, 102})
            students_.push_back({add_user(stepik_id), stepik_id});
        for (int n = 1; n <= 6; ++n)
            attach_video(lesson_of_[video_code(n)] = 11 + n % 4, video_code(n), "", n);
        inject = [this](const std::string&) {
            const auto n = faults_() % 12;
            return n < 4 ? static_cast<injected_fault>(n) : injected_fault::nothing;
        };
    }

    async::task<void> run_rounds(int rounds)
    {
        for (int round = 0; round < rounds; ++round) {
            for (int i = 0; i < 10; ++i) {
                co_await (random_below(3) == 0 ? apply_random_course_change()
                                               : apply_random_student_change(students_[steps_() % 2]));
                check_open_videos_play();
                if (random_below(3) == 0)
                    co_await skip_waits();
                if (random_below(3) != 0) // otherwise the next step races with this one's plan
                    co_await until("planned",
                        [this] { return query_number("select count(*) from access.reconcile_queue") == 0; });
                check_open_videos_play();
            }
            co_await wait_until_idle();
            if (random_below(4) == 0) {
                const auto& code = random_subscription();
                set_subscription_type(code, !is_single_subscription(code));
                co_await deliver_media_changed();
                co_await wait_until_idle();
            }
            check_open_videos_play();
            check_nothing_else_plays();
        }
    }

private:
    int random_below(unsigned n) { return static_cast<int>(steps_() % n); }
    const std::string& random_subscription()
    {
        return all_subscriptions[steps_() % all_subscriptions.size()];
    }
    bool is_single_subscription(const std::string& code)
    {
        return boomstream_project().find_subscription(code)->kind == sandbox::subscription_kind::single;
    }

    async::task<void> apply_random_student_change(simulated_student& who)
    {
        const int lesson = 11 + random_below(4);
        const int what = random_below(10);
        if (what < 3) {
            who.passed.insert(lesson);
            co_await record_and_deliver_pass(who.stepik_id, lesson);
        }
        else if (what < 7)
            co_await request_manual_change(who.id, lesson, who.requested[lesson] = !who.may_watch(lesson));
        else if (what < 9)
            co_await set_purchase(who.id, who.has_bought = !who.has_bought);
        else {
            set_code(who.id, "");
            co_await daemons.at(0)->pool.transact(
                [&](db::transaction& tx) { mark_user_dirty(tx, who.id, student_rank::single_change); });
            if (replaces_codes_)
                co_await wait_until_idle(); // Boomstream itself ends a group's old code before we can know of it
        }
    }

    async::task<void> apply_random_course_change()
    {
        const int n = 2 + random_below(video_count - 1); // the first video stays
        const auto remove = fmt::format("delete from catalog.lesson_media where part = {}", n);
        switch (random_below(5)) {
        case 0:
            lesson_of_.erase(video_code(n));
            sql(remove);
            break;
        case 1:
            sql(fmt::format("update catalog.lesson_media set subscription_code = '{}' where part = {}",
                random_subscription(), n));
            break;
        case 2:
            sql(fmt::format("update catalog.lesson_media set subscription_code = null;"
                            "update catalog.courses set default_subscription = '{}'",
                random_subscription()));
            break;
        default:
            sql(remove);
            attach_video(lesson_of_[video_code(n)] = 11 + random_below(4), video_code(n), "", n);
        }
        return deliver_media_changed();
    }

    void check_open_videos_play()
    {
        for (const auto& who : students_)
            for (const auto& [media, code] : unlocked_videos(who.id))
                if (!can_play(media, code))
                    FAIL(media << " does not play for " << who.stepik_id << "\n"
                               << dump_table("grants") << "\n"
                               << dump_table("buyers where state <> 'gone'"));
    }

    void check_nothing_else_plays()
    {
        INFO(dump_table("grants") << "\n" << dump_table("buyers where state <> 'gone'"));
        std::map<std::string, std::vector<std::string>> shown_with; // videos by code
        for (const auto& who : students_) {
            const auto shown = unlocked_videos(who.id);
            for (const auto& [media, lesson] : lesson_of_) {
                CAPTURE(who.stepik_id, media, lesson);
                REQUIRE(shown.contains(media) == who.may_watch(lesson));
            }
            for (const auto& [media, code] : shown)
                shown_with[code].push_back(media);
        }
        for (const auto& code : all_subscriptions)
            for (const auto& b : live_buyers_in(code)) {
                CAPTURE(code, b.email, b.media);
                REQUIRE(is_subscription_used(code));
                if (is_single_subscription(code))
                    REQUIRE(videos_playing_with(b.hash) == shown_with[b.hash]);
            }
        REQUIRE(
            query_number(
                "select count(*) from access.grants where closing or state not in ('confirmed', 'revoked')") ==
            0);
    }

    bool is_subscription_used(const std::string& code)
    {
        return query_number("select count(*) from catalog.lesson_media join catalog.courses using (course_id)"
                            " where coalesce(subscription_code, default_subscription) = '" +
                            code + "'") > 0;
    }

    std::mt19937_64 steps_, faults_;
    bool replaces_codes_;
    std::vector<simulated_student> students_;
    std::map<std::string, int> lesson_of_; // by video
};

} // namespace

TEST_CASE(
    "every video that a page shows as unlocked plays, and in a single subscription no other does", "[slow]")
{
    const std::size_t variant = GENERATE(range(0U, 6U));
    const std::string subscription = variant % 2 == 0 ? "GROUP1" : "SINGLE1";
    const std::string same_email = std::array{"second", "replaced", "kept"}.at(variant / 2);
    const char* given = std::getenv("TEST_SEED");
    const std::uint64_t seed = given ? std::strtoull(given, nullptr, 10) : 1;
    CAPTURE(seed, subscription, same_email);
    random_history h(6 * seed + variant, subscription, same_email);
    h.run_with_sandbox([&] { return h.run_rounds(5); });
}
