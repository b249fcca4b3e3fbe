// What players report while they play, for all who do within a moment: whoever reports while it is written is in the next
// transaction.
#pragma once

#include "storage/student/watching.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/db/pool.hpp"

#include <memory>

namespace coursegate::web_gateway {

// Lives on `ex`, longer than every request.
class heart_beats
{
public:
    heart_beats(async::executor ex, db::pool& db);

    // Fills in what note_beats says of it. A crash before COMMIT: the next report says it again. After it: that adds nothing.
    async::task<void> note(std::shared_ptr<reported_beat> one);

private:
    async::batcher<std::shared_ptr<reported_beat>> all_;
};

} // namespace coursegate::web_gateway
