// An enum is described once, and its words follow from that description:
//
//     BOOST_DEFINE_ENUM_CLASS(grant_state, pending, requested, confirmed, failed, revoked)
//
// The enumerators are the words of the database and of events. db::get and a statement's parameters take such an enum.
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

// In the order of their declaration.
template <described_enum E>
inline constexpr auto enumerators = []<template <class...> class List, class... D>(List<D...>) {
    return std::array<enumerator<E>, sizeof...(D)>{{{D::value, D::name}...}};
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
