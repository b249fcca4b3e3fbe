// questions_requested: read the steps of a course that can become exam questions, with their right answers.
//
// Reads the steps (one call for each hundred), and saves them in one transaction with the outcome. After a crash
// in between, the message is redelivered and the steps are read again. Stepik is not called for a request that was
// already answered, or superseded by a later one. A failure is an outcome like any other: the author sees it and may
// ask again. It says nothing about the course's health, because reading the answers needs the right to edit the course,
// and reading grades does not.
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/questions_requested.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::stepik_sync {

struct on_questions_requested
{
    stepik_client& stepik;
    db::pool& db;
    const base::keyring& keys;

    async::task<events::verdict> operator()(
        const events::questions_requested& request, events::message_context& context) const;
};

void register_exam_questions(events::subscriptions& subscriptions, const on_questions_requested& handler);

} // namespace coursegate::stepik_sync
