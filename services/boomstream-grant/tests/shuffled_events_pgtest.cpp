// The same as random_history_test.cpp, with the real thing: every event of a history is delivered twice and in a
// random order, to two instances, in front of a Boomstream that fails a fifth of its calls; each history ends
// as the facts say.
#include "fixture.hpp"

#include <cstdlib>
#include <iostream>
#include <random>

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

struct published_event
{
    events::envelope envelope;
    std::string queue;
};

} // namespace

TEST_CASE("shuffled and duplicated events end in the same state in the database and at Boomstream", "[slow]")
{
    const char* seed_text = std::getenv("TEST_SEED");
    const std::uint64_t seed = seed_text ? std::strtoull(seed_text, nullptr, 10) : std::random_device{}();
    std::cout << "shuffled events: seed " << seed << " (TEST_SEED=<seed> runs it again)\n";
    std::mt19937_64 random(seed);
    const auto below = [&](int n) { return static_cast<int>(random() % static_cast<unsigned>(n)); };
    constexpr int students = 120; // each one a history of its own

    world world;
    world.settings.call_deadline = 2000ms;
    world.settings.budget.concurrency = 16;
    world.add_course();
    for (const std::int64_t id : {11, 12, 13, 14})
        world.add_lesson(id);
    world.attach_video(11, "MEDIA011", "SUB11");
    world.attach_video(12, "MEDIA012", "SUB12");
    world.attach_video(13, "MEDIA013");
    world.attach_video(14, "MEDIA014");

    std::vector<published_event> all;
    const auto publish = [&](auto event, const char* queue, base::time_point at) {
        published_event published{events::wrap("test", event), queue};
        published.envelope.time = at;
        all.push_back(published);
        all.push_back(published);
    };
    struct expected
    {
        base::uuid user;
        std::string code;
        std::map<std::int64_t, bool> open; // lessons with a pass or a manual request
    };
    std::vector<expected> people;
    const auto start = base::now() - 1h;
    for (int i = 0; i < students; ++i) {
        expected student;
        student.code = std::to_string(300000000 + i);
        const std::int64_t stepik = 5000 + i;
        student.user = world.add_user(stepik, student.code);
        events::account_linked linked;
        linked.user_id = student.user;
        publish(linked, "boomstream-grant.changes", start);
        for (const std::int64_t lesson : {11, 12, 13, 14})
            if (below(2) == 0) {
                world.write_pass(stepik, lesson);
                publish(world::pass_event(stepik, lesson), "boomstream-grant.passes", start);
                student.open[lesson] = true;
            }
        if (below(4) == 0) {
            student.code = std::to_string(400000000 + i);
            world.set_code(student.user, student.code);
            events::boom_code_rotated rotated;
            rotated.user_id = student.user;
            publish(rotated, "boomstream-grant.changes", start);
        }
        for (int requests_left = below(4); requests_left > 0;
            --requests_left) // manual requests, of which the last one counts
        {
            const std::int64_t lesson = 11 + below(4);
            const auto at = start + std::chrono::seconds(below(1000) * 1000 + requests_left);
            static std::map<std::pair<int, std::int64_t>, base::time_point> last;
            const bool is_grant = below(2) == 0;
            const auto order_of = [&](auto event) {
                event.request_id = base::new_uuid();
                event.user_id = student.user;
                event.course_id = course_id;
                event.lesson_id = lesson;
                event.actor = "anna";
                event.reason = "because";
                publish(event, "boomstream-grant.requests", at);
            };
            if (is_grant)
                order_of(events::grant_requested{});
            else
                order_of(events::grant_revoke_requested{});
            auto& known = last[{i, lesson}];
            if (at > known) {
                known = at;
                student.open[lesson] = is_grant;
            }
        }
        people.push_back(std::move(student));
    }
    std::shuffle(all.begin(), all.end(), random);
    for (int i = 0; i < 400; ++i)
        world.stub.next.push_back(below(5) != 0   ? failure_mode::none
                                  : below(3) == 0 ? failure_mode::refuse_failed
                                  : below(2) == 0 ? failure_mode::bad_gateway_after
                                                  : failure_mode::truncated_before);

    // Calls of unknown outcome are retried when their time has run out: here after 3 s, by a clock that nobody sets.
    auto looked_at = std::chrono::steady_clock::now();
    world.sql("create table old_calls (buyer_id uuid, call_number int)");
    const auto end_old_calls = [&] {
        if (std::chrono::steady_clock::now() - looked_at < 3s)
            return;
        world.sql(R"(
    update access.buyers set request_deadline = now()
    where request_deadline > now() and (buyer_id, call_number) in (table old_calls);
    delete from old_calls;
    insert into old_calls
    select buyer_id, call_number from access.buyers where request_deadline is not null)");
        looked_at = std::chrono::steady_clock::now();
    };
    world.run_scenario(
        [&]() -> async::task<void> {
            for (const auto& t : all)
                co_await world.deliver_envelope(t.envelope, t.queue, static_cast<std::size_t>(below(2)));
            co_await world.until(
                "every history has come to its end",
                [&] {
                    end_old_calls();
                    return world.is_idle() &&
                           world.query_number(
                               "select count(*) from access.requests where state = 'pending'") == 0;
                },
                150s);
        },
        2, 180s);

    std::map<std::string, std::set<std::string>> codes; // what should be at Boomstream
    int open = 0;
    const std::map<std::int64_t, std::string> subscriptions{
        {11, "SUB11"}, {12, "SUB12"}, {13, "SBXGROUP"}, {14, "SBXGROUP"}};
    for (const auto& student : people)
        for (const std::int64_t lesson : {11, 12, 13, 14}) {
            const auto it = student.open.find(lesson);
            const auto state = world.grant_states_of(student.user, lesson);
            CAPTURE(seed, base::to_string(student.user), lesson);
            if (it != student.open.end() && it->second) {
                CHECK(state == "confirmed");
                codes[subscriptions.at(lesson)].insert(student.code);
                ++open;
            }
            else
                CHECK((state == "(none)" || state == "revoked"));
        }
    CHECK(world.query_number("select count(*) from access.grants where state = 'confirmed'") == open);
    for (const auto& [subscription, expected_codes] : codes) {
        std::set<std::string> provider_codes;
        for (const auto& [code, b] : world.stub.buyers[subscription])
            provider_codes.insert(code);
        CAPTURE(seed, subscription);
        CHECK(provider_codes == expected_codes);
    }
    // Each confirmation published one event; between two confirmations the grant was revoked.
    CHECK(world.count_events("grant_issued") >= open);
    CHECK(world.query_number(R"(
    select count(*) from (select body::jsonb->'data'->>'grant_id' as id,
        count(*) filter (where type = 'grant_issued')
        as issued, count(*) filter (where type = 'grant_revoked') as revoked from access.outbox group by 1) e
    join access.grants g on g.grant_id = e.id::uuid
    where g.state = 'confirmed' and (issued < 1 or issued > revoked + 1))") == 0);
}
