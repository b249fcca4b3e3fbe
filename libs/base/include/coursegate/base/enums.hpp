// An enum is described once, and its words follow from that description:
//
//     BOOST_DEFINE_ENUM_CLASS(grant_state, pending, requested, confirmed, failed, revoked)
//
// The enumerators are the words of the database and of events. db::get, a statement's parameters, the request readers and
// site::json_of take such an enum. Decide by a `switch` without `default`, so that a new enumerator fails the build
// wherever it needs a decision. test_enums.py compares an enum with the column and the API list that it names.
#pragma once

#include <boost/describe/enum.hpp>
#include <boost/describe/enumerators.hpp>

#include <array>
#include <optional>
#include <stdexcept>
#include <string_view>

namespace coursegate::base {

template <class E>
concept described_enum = boost::describe::has_describe_enumerators<E>::value;

template <class E>
struct enumerator
{
    E value;
    std::string_view name;
};

namespace detail {

// A word that is a keyword of C++ is declared with a trailing underscore, as in `new_`.
constexpr std::string_view word_of(std::string_view identifier)
{
    return identifier.substr(0, identifier.size() - (identifier.ends_with('_') ? 1 : 0));
}

} // namespace detail

// In the order of their declaration.
template <described_enum E>
inline constexpr auto enumerators = []<template <class...> class List, class... D>(List<D...>) {
    return std::array<enumerator<E>, sizeof...(D)>{{{D::value, detail::word_of(D::name)}...}};
}(boost::describe::describe_enumerators<E>());

// Throws std::logic_error for a number that was cast to E and is no enumerator.
template <described_enum E>
constexpr std::string_view name_of(E value)
{
    for (const auto& known : enumerators<E>)
        if (known.value == value)
            return known.name;
    throw std::logic_error("enumerator has no name");
}

template <described_enum E>
constexpr std::optional<E> find_enum(std::string_view name)
{
    for (const auto& known : enumerators<E>)
        if (known.name == name)
            return known.value;
    return std::nullopt;
}

// The API's word for a value. It is the enumerator, unless the enum's namespace has a function that maps stored words to
// standard ones:
//
//     constexpr std::string_view api_name(refund_state state) { switch (state) { case refund_state::decided: … } }
template <described_enum E>
constexpr std::string_view api_name_of(E value)
{
    if constexpr (requires { api_name(value); })
        return api_name(value);
    else
        return name_of(value);
}

template <described_enum E>
constexpr std::optional<E> find_api_enum(std::string_view name)
{
    for (const auto& known : enumerators<E>)
        if (api_name_of(known.value) == name)
            return known.value;
    return std::nullopt;
}

// During an upgrade, a newer daemon may write a word that this program does not know. So an enum that other daemons
// read declares, in its own namespace, which enumerator stands in for such a word:
//
//     constexpr grant_state fallback_of(grant_state) { return grant_state::pending; }
//
// Returns nullopt only for an unknown word of an enum without a fallback.
template <described_enum E>
constexpr std::optional<E> find_enum_or_fallback(std::string_view name)
{
    if constexpr (requires { fallback_of(E{}); })
        return find_enum<E>(name).value_or(fallback_of(E{}));
    else
        return find_enum<E>(name);
}

} // namespace coursegate::base
