// Outbox relay against bare librabbitmq, and consumer with inbox row against bare librabbitmq + the same inserts: same
// queue type, same bodies, same machine. Each round has both, in turn one or the other first, and gives a ratio; the
// median of these counts, so that what RabbitMQ or the disk does in one round counts for both or for neither.
//
//   bench_messaging [messages a round, default 20000 [rounds, default 5]]; one round is a smoke test
#include "coursegate/amqp/consumer.hpp"
#include "coursegate/amqp/publisher.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/outbox/relay.hpp"
#include "coursegate/testkit/broker.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"
#include "librabbitmq.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <deque>
#include <functional>
#include <thread>

namespace {

using namespace coursegate;
using clock_type = std::chrono::steady_clock;

constexpr auto confirm_window = 1000; // confirms in flight, both sides
constexpr auto consumers = 4;         // parallel transactions, both sides
const std::string queue_name = "bench.events";

double seconds_between(clock_type::time_point from, clock_type::time_point to)
{
    return std::chrono::duration<double>(to - from).count();
}

double seconds_since(clock_type::time_point start)
{
    return seconds_between(start, clock_type::now());
}

double median(std::vector<double> values)
{
    std::sort(values.begin(), values.end());
    return values[values.size() / 2];
}

double median_ratio(std::vector<double> measured, const std::vector<double>& baseline)
{
    std::transform(measured.begin(), measured.end(), baseline.begin(), measured.begin(), std::divides<>());
    return median(std::move(measured));
}

events::lesson_passed sample_event(std::int64_t number)
{
    events::lesson_passed event;
    event.course_id = 247644;
    event.stepik_user_id = 900000000 + number;
    event.lesson_id = 1855603;
    event.latest_passed_at = base::now();
    event.seen_at = base::now();
    return event;
}

// --- bare librabbitmq --------------------------------------------------------------------------------

void check_amqp_reply(amqp_rpc_reply_t reply, const char* operation)
{
    if (reply.reply_type != AMQP_RESPONSE_NORMAL) {
        fmt::print(stderr, "bare librabbitmq: {} failed\n", operation);
        std::exit(1);
    }
}

amqp_connection_state_t raw_amqp_connect(const amqp::settings& settings)
{
    const auto& address = settings.addresses.front();
    auto* connection = amqp_new_connection();
    auto* socket = amqp_tcp_socket_new(connection);
    if (amqp_socket_open(socket, address.host.c_str(), address.port) != AMQP_STATUS_OK)
        std::exit(1);
    check_amqp_reply(amqp_login(connection, "/", 0, 131072, 60, AMQP_SASL_METHOD_PLAIN, address.user.c_str(),
                         address.password.expose().c_str()),
        "login");
    amqp_channel_open(connection, 1);
    check_amqp_reply(amqp_get_rpc_reply(connection), "channel.open");
    return connection;
}

// Publishes `count` messages with a window of confirms; messages per second.
double raw_amqp_publish(const amqp::settings& settings, const std::vector<std::string>& bodies)
{
    auto* connection = raw_amqp_connect(settings);
    amqp_confirm_select(connection, 1);
    check_amqp_reply(amqp_get_rpc_reply(connection), "confirm.select");
    const auto exchange = settings.prefix + ".events";
    const std::string key = "lesson_passed.v1";
    amqp_basic_properties_t properties{};
    properties._flags =
        AMQP_BASIC_DELIVERY_MODE_FLAG | AMQP_BASIC_CONTENT_TYPE_FLAG | AMQP_BASIC_HEADERS_FLAG;
    properties.delivery_mode = 2;
    properties.content_type = amqp_cstring_bytes("application/cloudevents+json");
    amqp_table_entry_t header{}; // queues are found by it
    header.key = amqp_cstring_bytes(key.c_str());
    header.value.kind = AMQP_FIELD_KIND_UTF8;
    header.value.value.bytes = amqp_cstring_bytes("1");
    properties.headers = {1, &header};
    const auto start = clock_type::now();
    std::uint64_t sent = 0;
    std::uint64_t confirmed = 0;
    std::uint64_t lowest = 1; // every tag below is confirmed
    std::vector<bool> is_confirmed(bodies.size() + 1);
    while (confirmed < bodies.size()) {
        while (sent < bodies.size() && sent - confirmed < confirm_window) {
            const auto& body = bodies[sent++];
            amqp_basic_publish(connection, 1, amqp_cstring_bytes(exchange.c_str()),
                amqp_cstring_bytes(key.c_str()), 1, 0, &properties,
                amqp_bytes_t{body.size(), const_cast<char*>(body.data())});
        }
        amqp_frame_t frame;
        if (amqp_simple_wait_frame(connection, &frame) != AMQP_STATUS_OK)
            std::exit(1);
        if (frame.frame_type == AMQP_FRAME_METHOD && frame.payload.method.id == AMQP_BASIC_ACK_METHOD) {
            const auto* ack = static_cast<amqp_basic_ack_t*>(frame.payload.method.decoded);
            for (auto tag = ack->multiple ? lowest : ack->delivery_tag; tag <= ack->delivery_tag; ++tag) {
                confirmed += is_confirmed[tag] ? 0 : 1;
                is_confirmed[tag] = true;
            }
            while (lowest <= bodies.size() && is_confirmed[lowest])
                ++lowest;
        }
        amqp_maybe_release_buffers(connection);
    }
    const auto rate = static_cast<double>(bodies.size()) / seconds_since(start);
    amqp_destroy_connection(connection);
    return rate;
}

constexpr db::statement insert_effect{"bench.insert_effect",
    "insert into bench.effects (message_id, student) values ($1, $2) on conflict do nothing"};

// `consumers` threads, each its own broker and database connection, one transaction per message with the
// inbox row and the effect; messages per second.
double raw_amqp_consume(const amqp::settings& settings, const db::settings& database, std::size_t count)
{
    std::atomic<std::size_t> done{0};
    const auto start = clock_type::now();
    std::vector<std::thread> threads;
    for (int n = 0; n < consumers; ++n)
        threads.emplace_back([&] {
            auto* connection = raw_amqp_connect(settings);
            db::session session{database};
            amqp_basic_qos(connection, 1, 0, 100 / consumers, 0);
            const auto name = settings.prefix + "." + queue_name;
            amqp_basic_consume(
                connection, 1, amqp_cstring_bytes(name.c_str()), amqp_empty_bytes, 0, 0, 0, amqp_empty_table);
            check_amqp_reply(amqp_get_rpc_reply(connection), "consume");
            while (done < count) {
                amqp_envelope_t envelope;
                timeval limit{0, 50'000};
                if (amqp_consume_message(connection, &envelope, &limit, 0).reply_type != AMQP_RESPONSE_NORMAL)
                    continue;
                const std::string body(
                    static_cast<char*>(envelope.message.body.bytes), envelope.message.body.len);
                const auto parsed = events::parse_envelope(body);
                session.transact([&](db::transaction& tx) {
                    const auto id = base::to_string(parsed->id);
                    if (outbox::is_first_delivery(tx, "bench.bare", id))
                        tx.exec(insert_effect, id, 1);
                });
                amqp_basic_ack(connection, 1, envelope.delivery_tag, 0);
                amqp_destroy_envelope(&envelope);
                amqp_maybe_release_buffers(connection);
                ++done;
            }
            amqp_channel_close(connection, 1, AMQP_REPLY_SUCCESS);
            amqp_connection_close(connection, AMQP_REPLY_SUCCESS);
            amqp_destroy_connection(connection);
        });
    for (auto& t : threads)
        t.join();
    return static_cast<double>(count) / seconds_since(start);
}

// --- ours --------------------------------------------------------------------------------------------

// Records when the relay hands a batch to the publisher's thread, when the broker has confirmed it, and how long
// something was at the broker: the rest of a round is the database's.
class timing_publisher final : public events::publisher
{
public:
    explicit timing_publisher(events::publisher& inner) : inner_(inner) {}

    async::task<std::vector<events::delivery>> publish(std::vector<events::outgoing> messages) override
    {
        const auto sent = clock_type::now();
        submitted = sent;
        if (at_broker_++ == 0)
            busy_since_ = sent;
        auto deliveries = co_await inner_.publish(std::move(messages));
        confirmed = clock_type::now();
        max_duration = std::max(max_duration, seconds_between(sent, confirmed));
        if (--at_broker_ == 0)
            busy += seconds_between(busy_since_, confirmed);
        events += static_cast<std::size_t>(
            std::count(deliveries.begin(), deliveries.end(), events::delivery::confirmed));
        co_return deliveries;
    }

    clock_type::time_point submitted{};
    clock_type::time_point confirmed{};
    std::size_t events = 0;  // confirmed ones
    double busy = 0;         // seconds with a batch at the broker
    double max_duration = 0; // seconds, of one batch

private:
    events::publisher& inner_;
    int at_broker_ = 0;
    clock_type::time_point busy_since_{};
};

constexpr db::statement select_outbox_has_rows{
    "bench.select_outbox_has_rows", "select exists (select from outbox) as any"};

async::task<bool> outbox_is_empty(db::pool& pool)
{
    co_return co_await pool.read_once(
        [](db::transaction& tx) { return !db::get<bool>(tx.exec(select_outbox_has_rows)[0], "any"); });
}

// PostgreSQL's background maintenance since startup, which may explain a slow round.
constexpr db::statement count_vacuums{"bench.count_vacuums", R"(
    select coalesce(sum(autovacuum_count + autoanalyze_count), 0)::bigint as n from pg_stat_user_tables
    where relname = 'outbox')"};
constexpr db::statement count_checkpoints{
    "bench.count_checkpoints", "select num_timed + num_requested as n from pg_stat_checkpointer"};
constexpr db::statement count_checkpoints_before_17{"bench.count_checkpoints_before_17",
    "select checkpoints_timed + checkpoints_req as n from pg_stat_bgwriter"};
constexpr db::statement select_major_version{
    "bench.select_major_version", "select current_setting('server_version_num')::bigint / 10000 as n"};

std::pair<std::int64_t, std::int64_t> db_maintenance_counts(db::transaction& tx)
{
    const auto number = [&](const db::statement& statement) {
        return db::get<std::int64_t>(tx.exec(statement)[0], "n");
    };
    return {number(number(select_major_version) < 17 ? count_checkpoints_before_17 : count_checkpoints),
        number(count_vacuums)};
}

struct relay_results
{
    double relay_rate = 0;
    std::string relay_trace;
    std::vector<double> wake_ups; // milliseconds from the commit to the publisher
    std::vector<double> confirms; // milliseconds from the commit to the broker's confirm
};

double delay_after_commit(clock_type::time_point committed, clock_type::time_point arrived_at)
{
    return std::max(0.0, std::chrono::duration<double, std::milli>(arrived_at - committed).count());
}

relay_results benchmark_outbox_relay(const amqp::settings& settings, const amqp::topology& topology,
    const db::settings& database, const std::vector<events::envelope>& envelopes, bool measure_wake_up)
{
    boost::asio::io_context loop;
    relay_results out;
    testkit::run(
        loop,
        [&]() -> async::task<void> {
            db::pool pool{loop.get_executor(), database};
            amqp::publisher publisher{loop.get_executor(), settings, topology};
            timing_publisher timed_publisher{publisher};
            co_await pool.start();
            co_await publisher.start();
            for (std::size_t i = 0; i < envelopes.size(); i += 1000) {
                const std::vector<events::envelope> slice(envelopes.begin() + static_cast<std::ptrdiff_t>(i),
                    envelopes.begin() + static_cast<std::ptrdiff_t>(std::min(envelopes.size(), i + 1000)));
                co_await pool.transact([&](db::transaction& tx) { outbox::add_envelopes(tx, slice); });
            }
            outbox::relay relay{loop.get_executor(), pool, timed_publisher};
            const auto before = co_await pool.snapshot(db_maintenance_counts);
            const auto start = clock_type::now();
            co_await relay.start();
            // Do not poll the table meanwhile: counting it 50 times a second would slow the relay.
            while (timed_publisher.events < envelopes.size())
                co_await async::sleep_for(std::chrono::milliseconds(2));
            bool done = false;
            while (!done) {
                co_await async::sleep_for(std::chrono::milliseconds(2));
                done = co_await outbox_is_empty(pool);
            }
            const auto took = seconds_since(start);
            out.relay_rate = static_cast<double>(envelopes.size()) / took;
            const auto after = co_await pool.snapshot(db_maintenance_counts);
            out.relay_trace = fmt::format(
                "relay {:.2f} s, {:.2f} of them with something at the broker (a batch at most {:.2f}); checkpoints {}, vacuums {}",
                took, timed_publisher.busy, timed_publisher.max_duration, after.first - before.first,
                after.second - before.second);
            for (int number = 0; measure_wake_up && number < 200; ++number) {
                co_await async::sleep_for(std::chrono::milliseconds(15));
                timed_publisher.confirmed = {};
                const auto e = sample_event(number);
                co_await pool.transact([&](db::transaction& tx) { outbox::add(tx, "bench", e); });
                const auto committed = clock_type::now();
                while (timed_publisher.confirmed == clock_type::time_point{})
                    co_await async::sleep_for(std::chrono::microseconds(200));
                out.wake_ups.push_back(delay_after_commit(committed, timed_publisher.submitted));
                out.confirms.push_back(delay_after_commit(committed, timed_publisher.confirmed));
            }
            co_await relay.stop();
            co_await publisher.stop();
            co_await pool.stop();
        },
        std::chrono::minutes(5));
    return out;
}

double benchmark_consumer(const amqp::settings& settings, const amqp::topology& topology,
    const db::settings& database, std::size_t count)
{
    boost::asio::io_context loop;
    double rate = 0;
    testkit::run(
        loop,
        [&]() -> async::task<void> {
            db::pool pool{loop.get_executor(), database};
            amqp::publisher publisher{loop.get_executor(), settings, topology};
            co_await pool.start();
            co_await publisher.start();
            std::size_t done = 0;
            events::subscriptions subscriptions;
            subscriptions.on<events::lesson_passed>(queue_name, "bench.ours",
                [&](const events::lesson_passed&,
                    events::message_context& context) -> async::task<events::verdict> {
                    const auto id = context.message_id();
                    co_await pool.transact([&](db::transaction& tx) {
                        if (outbox::is_first_delivery(tx, "bench.ours", id))
                            tx.exec(insert_effect, id, 1);
                    });
                    ++done;
                    co_return events::verdict::ack();
                });
            amqp::consumer consumer{loop.get_executor(), settings, topology, subscriptions, publisher};
            const auto start = clock_type::now();
            co_await consumer.start();
            while (done < count)
                co_await async::sleep_for(std::chrono::milliseconds(5));
            rate = static_cast<double>(count) / seconds_since(start);
            co_await consumer.stop();
            co_await publisher.stop();
            co_await pool.stop();
        },
        std::chrono::minutes(5));
    return rate;
}

} // namespace

int main(int argc, char** argv)
{
    const auto count = static_cast<std::size_t>(argc > 1 ? std::atoi(argv[1]) : 20000);
    const int rounds = argc > 2 ? std::atoi(argv[2]) : 5;
    amqp::topology topology;
    amqp::queue queue;
    queue.name = queue_name;
    queue.bindings = {"lesson_passed.v1"};
    queue.prefetch = 100;
    topology.queues.push_back(queue);
    testkit::broker broker{topology, true};
    testkit::database database{true};
    database.owner().execute_plain(
        "create schema bench; create table bench.effects (message_id text primary key, "
        "student bigint); ");
    auto settings = database.settings_as("stepik-sync");
    settings.url = base::secret{database.url()};
    settings.connections = consumers;

    std::vector<events::envelope> envelopes;
    std::vector<std::string> bodies;
    for (std::size_t n = 0; n < count; ++n) {
        envelopes.push_back(events::wrap("bench", sample_event(static_cast<std::int64_t>(n))));
        bodies.push_back(envelopes.back().serialize());
    }
    fmt::print("{} messages of {} bytes a round, {} rounds, quorum queue, window {}\n", count,
        bodies[0].size(), rounds, confirm_window);

    std::vector<double> bare_rates, relay_rates, bare_consumed, our_consumed, wake_ups, confirms;
    const auto forget = [&] {
        database.owner().execute_plain("truncate bench.effects; truncate learning.inbox");
    };
    const auto peer = [&] {
        bare_rates.push_back(raw_amqp_publish(broker.settings(), bodies));
        bare_consumed.push_back(raw_amqp_consume(broker.settings(), settings, count));
        forget();
    };
    for (int round = 0; round < rounds; ++round) {
        const bool peer_first = round % 2 == 0;
        if (peer_first)
            peer();
        auto relay_result =
            benchmark_outbox_relay(broker.settings(), topology, settings, envelopes, round == 0);
        relay_rates.push_back(relay_result.relay_rate);
        if (!relay_result.wake_ups.empty()) {
            wake_ups = relay_result.wake_ups;
            confirms = relay_result.confirms;
        }
        our_consumed.push_back(benchmark_consumer(broker.settings(), topology, settings, count));
        forget();
        if (!peer_first)
            peer();
        fmt::print("  round {}: publish bare {:>7.0f}/s relay {:>7.0f}/s | consume bare {:>6.0f}/s ours "
                   "{:>6.0f}/s\n",
            round + 1, bare_rates.back(), relay_rates.back(), bare_consumed.back(), our_consumed.back());
        fmt::print("           {}\n", relay_result.relay_trace);
    }
    std::sort(wake_ups.begin(), wake_ups.end());
    const auto relay_ratio = median_ratio(relay_rates, bare_rates);
    const auto consume_ratio = median_ratio(our_consumed, bare_consumed);
    fmt::print("outbox relay / bare librabbitmq: {:.2f} (floor 0.60)\n", relay_ratio);
    fmt::print("consumer with inbox / bare librabbitmq + same inserts, {} in parallel: {:.2f} (floor 0.60)\n",
        consumers, consume_ratio);
    const auto wake_up = median(wake_ups);
    fmt::print("commit to publisher when idle: p50 {:.2f} ms (ceiling 5), p99 {:.2f} ms; to the broker's "
               "confirm: p50 "
               "{:.2f} ms\n",
        wake_up, wake_ups[wake_ups.size() * 99 / 100], median(confirms));
    return rounds == 1 || (relay_ratio >= 0.6 && consume_ratio >= 0.6 && wake_up < 5) ? 0 : 1;
}
