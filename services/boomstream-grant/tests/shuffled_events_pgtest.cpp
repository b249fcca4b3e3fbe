// Like random_history_test.cpp, with the real daemon: every event of a history is delivered twice and in a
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
    const auto random_below = [&](int n) { return static_cast<int>(random() % static_cast<unsigned>(n)); };
    constexpr int students = 120; // each student has a separate random history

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

    std::vector<published_event> deliveries;
    const auto publish = [&](auto event, const char* queue, base::time_point at) {
        published_event published{events::wrap("test", event), queue};
        published.envelope.time = at;
        deliveries.push_back(published);
        deliveries.push_back(published);
    };
    struct expected_student
    {
        base::uuid user;
        std::string code;
        std::map<std::int64_t, bool> open; // lessons with a pass or a manual request
    };
    std::vector<expected_student> people;
    const auto start = base::now() - 1h;
    for (int i = 0; i < students; ++i) {
        expected_student student;
        student.code = std::to_string(300000000 + i);
        const std::int64_t stepik_id = 5000 + i;
        student.user = world.add_user(stepik_id, student.code);
        events::account_linked linked;
        linked.user_id = student.user;
        publish(linked, "boomstream-grant.changes", start);
        for (const std::int64_t lesson : {11, 12, 13, 14})
            if (random_below(2) == 0) {
                world.write_pass(stepik_id, lesson);
                publish(world::pass_event(stepik_id, lesson), "boomstream-grant.passes", start);
                student.open[lesson] = true;
            }
        if (random_below(4) == 0) {
            student.code = std::to_string(400000000 + i);
            world.set_code(student.user, student.code);
            events::boom_code_rotated rotated;
            rotated.user_id = student.user;
            publish(rotated, "boomstream-grant.changes", start);
        }
        // Of the manual requests for a lesson, the latest wins. Adding requests_left makes their times distinct.
        std::map<std::int64_t, base::time_point> latest_requests; // by lesson
        for (int requests_left = random_below(4); requests_left > 0; --requests_left) {
            const std::int64_t lesson = 11 + random_below(4);
            const auto at = start + std::chrono::seconds(random_below(1000) * 1000 + requests_left);
            const bool is_grant = random_below(2) == 0;
            const auto publish_manual_request = [&](auto event) {
                event.request_id = base::new_uuid();
                event.user_id = student.user;
                event.course_id = course_id;
                event.lesson_id = lesson;
                event.actor = "anna";
                event.reason = "because";
                publish(event, "boomstream-grant.requests", at);
            };
            if (is_grant)
                publish_manual_request(events::grant_requested{});
            else
                publish_manual_request(events::grant_revoke_requested{});
            auto& latest_request_at = latest_requests[lesson];
            if (at > latest_request_at) {
                latest_request_at = at;
                student.open[lesson] = is_grant;
            }
        }
        people.push_back(std::move(student));
    }
    std::shuffle(deliveries.begin(), deliveries.end(), random);
    // A fifth of the first 400 write calls fail, in three equally likely ways.
    for (int i = 0; i < 400; ++i)
        world.stub.next_faults.push_back(random_below(5) != 0   ? failure_mode::none
                                         : random_below(3) == 0 ? failure_mode::refuse_failed
                                         : random_below(2) == 0 ? failure_mode::bad_gateway_after
                                                                : failure_mode::truncated_before);

    // A call of unknown outcome is retried after its deadline, which the fixture sets an hour ahead. So every 3 s this
    // expires the calls that were already in flight the time before. It uses the steady clock, which never jumps.
    auto listed_at = std::chrono::steady_clock::now();
    world.sql("create table old_calls (buyer_id uuid, call_number int)");
    const auto expire_old_calls = [&] {
        if (std::chrono::steady_clock::now() - listed_at < 3s)
            return;
        world.sql(R"(
    update access.buyers set request_deadline = now()
    where request_deadline > now() and (buyer_id, call_number) in (table old_calls);
    delete from old_calls;
    insert into old_calls
    select buyer_id, call_number from access.buyers where request_deadline is not null)");
        listed_at = std::chrono::steady_clock::now();
    };
    world.run_scenario(
        [&]() -> async::task<void> {
            for (const auto& delivery : deliveries)
                co_await world.deliver_envelope(
                    delivery.envelope, delivery.queue, static_cast<std::size_t>(random_below(2)));
            co_await world.until(
                "every history has come to its end",
                [&] {
                    expire_old_calls();
                    return world.is_idle() &&
                           world.query_number(
                               "select count(*) from access.requests where state = 'pending'") == 0;
                },
                150s);
        },
        /*instances=*/2, 180s);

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
