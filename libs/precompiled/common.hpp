// The headers that about twenty or more sources include. A change to any of them recompiles everything.
// Nothing may rely on this list: include what you use.
#pragma once

// The std::stable_sort of libstdc++ 12 calls a function that libstdc++ itself has deprecated.
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wdeprecated-declarations"
#include <algorithm>
#pragma clang diagnostic pop

#include "coursegate/async/component.hpp"
#include "coursegate/async/task.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/events/subscriptions.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/inner_server.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/staff_rights.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/site/visitor.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <deque>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <unordered_map>
#include <vector>

// Nothing calls these functions. They use the most common template instantiations, which are therefore compiled
// with this header and not with each batch.
namespace coursegate::precompiled {

template <class T>
void use_value(T& value)
{
    T copy = value;
    T moved = std::move(copy);
    value = moved;
    value = std::move(moved);
}

template <class T>
void use_containers(T value = {})
{
    std::vector<T> list{value};
    list.reserve(2);
    list.push_back(value);
    list.push_back(T{});
    list.insert(list.end(), list.begin(), list.end());
    list.erase(std::find(list.begin(), list.end(), value), list.end());
    std::sort(list.begin(), list.end());
    use_value(list);

    std::set<T> set(list.begin(), list.end());
    set.insert(value);
    set.insert(T{});
    set.erase(value);
    use_value(set);

    std::map<T, std::string> map{{value, ""}};
    map[value] = map[T{}] = map.at(value);
    use_value(map);

    std::optional<T> optional = value;
    optional = optional.value_or(T{});
    use_value(optional);

    base::result<T> result = value;
    use_value(result);
}

template <class T>
void use_json(nlohmann::json& json, T value = {})
{
    json = {{"key", value}, {"key", std::as_const(value)}, {"key", T{}}};
    json["key"] = json.value("key", json.at("key").get<T>());
}

template <class T>
async::task<T> use_transaction(db::pool& pool)
{
    co_return co_await pool.transact([](db::transaction&) { return T(); });
}

inline async::task<http::response> use_all(db::pool& pool, std::string text, http::response response)
{
    use_containers<std::string>();
    use_containers<std::string_view>();
    use_containers<int>();
    use_containers<std::int64_t>();
    use_containers<base::uuid>();
    use_containers<std::chrono::system_clock::time_point>();
    use_containers<std::pair<std::string, std::string>>();

    auto json = nlohmann::json::parse(text);
    json.push_back(nlohmann::json::parse(std::as_const(text)));
    json.update(nlohmann::json::parse(std::string_view(text)));
    for (const auto& item : std::as_const(json).items())
        text += fmt::format("{} {}", item.value().dump(), item.value() == json);
    use_json<std::string>(json);
    use_json<bool>(json);
    use_json<int>(json);
    use_json<std::int64_t>(json);
    use_json<std::size_t>(json);
    use_json<double>(json);
    use_json<std::vector<std::string>>(json);
    use_json<std::vector<std::int64_t>>(json);

    co_await use_transaction<void>(pool);
    co_await use_transaction<bool>(pool);
    co_await use_transaction<std::int64_t>(pool);
    co_await use_transaction<std::string>(pool);
    co_await use_transaction<nlohmann::json>(pool);
    use_value(response);
    co_return response;
}

} // namespace coursegate::precompiled
