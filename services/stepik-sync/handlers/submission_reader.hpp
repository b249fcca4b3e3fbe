// Polls the newest correct submissions of a lesson's last task, to learn whom to read. A submission unlocks nothing by
// itself.
#pragma once

#include "storage/submission_hints.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/stepik/stepik_client.hpp"

namespace coursegate::stepik_sync {

class submission_reader
{
public:
    submission_reader(stepik::stepik_client& stepik, db::pool& pool, const base::keyring& keys)
        : stepik_(stepik), pool_(pool), keys_(keys)
    {}

    // Returns whether the course has to go back to plain polling. Throws base::dependency_down.
    async::task<bool> read_and_save(const planned_lesson_poll& poll);

private:
    async::task<base::result<submission_list>> read(const planned_lesson_poll& poll);

    stepik::stepik_client& stepik_;
    db::pool& pool_;
    const base::keyring& keys_;
};

} // namespace coursegate::stepik_sync
