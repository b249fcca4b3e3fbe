// Collects rows for several statements, so that each statement runs once for all its rows.
//
// Each statement has one parameter, a JSON array with an object for each row:
//
//     update guests g set email = t.email from jsonb_to_recordset($1) as t (guest_id uuid, email text) where …
//
//     db::bulk_write writes{rename_guests, delete_guests};
//     writes.add(rename_guests, {{"guest_id", id}, {"email", email}});
//     db::exec_by_key(tx, "guests.save", writes.queries());
#pragma once

#include "coursegate/db/transaction.hpp"

#include <boost/describe/members.hpp>

#include <functional>
#include <initializer_list>
#include <utility>
#include <vector>

namespace coursegate::db {

using record = std::vector<std::pair<const char*, param>>; // columns with their values

// The members that BOOST_DESCRIBE_STRUCT names, as in rows.hpp, after the columns in `extra_columns`.
template <class T>
record record_of(const T& row, record extra_columns = {})
{
    const auto add_members = [&]<template <class...> class List, class... Member>(List<Member...>) {
        (extra_columns.emplace_back(Member::name, row.*Member::pointer), ...);
    };
    add_members(boost::describe::describe_members<T, boost::describe::mod_public>());
    return extra_columns;
}

class bulk_write
{
public:
    // The statements will run in this order. They must outlive the object and its queries.
    bulk_write(std::initializer_list<std::reference_wrapper<const statement>> statements);

    // Throws std::logic_error for a statement that the constructor did not get.
    void add(const statement& target, const record& row);

    // One for each statement that has rows.
    std::vector<query> queries() const;

    // Runs them with transaction::exec_deferred(). For statements that need no plan by key, such as inserts.
    void exec_deferred(transaction& tx) const;

private:
    std::vector<std::pair<const statement*, std::string>> rows_; // JSON objects, each after a comma
};

} // namespace coursegate::db
