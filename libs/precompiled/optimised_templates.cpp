// Sanitized programs spend much of their time in strings, containers and JSON. This source instantiates the common ones,
// and is optimised. The linker keeps the first copy of a template's function, and sees this object first.
// Nothing calls the functions below.
#include "common.hpp"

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

async::task<http::response> use_all(db::pool& pool, std::string text, http::response response)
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
