// Reads one student's row of the grade book with the author's application, in one call.
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/base/keyring.hpp"
#include "handlers/progress_source.hpp"

namespace coursegate::stepik_sync {

class grade_book_source final : public progress_source
{
public:
    grade_book_source(stepik_client& stepik, const base::keyring& keys) : stepik_(stepik), keys_(keys) {}

    async::task<base::result<student_reading>> read(const reading_context& context, lane l) override;

private:
    stepik_client& stepik_;
    const base::keyring& keys_;
};

} // namespace coursegate::stepik_sync
