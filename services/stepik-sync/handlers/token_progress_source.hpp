// Reads one student's enrollment and progress with the student's own token, usually in one call.
#pragma once

#include "clients/stepik_client.hpp"
#include "handlers/progress_source.hpp"
#include "handlers/token_refresh.hpp"

namespace coursegate::stepik_sync {

class token_source final : public progress_source
{
public:
    token_source(stepik_client& stepik, token_refresh tokens, const base::keyring& keys)
        : stepik_(stepik), tokens_(std::move(tokens)), keys_(keys)
    {}

    async::task<base::result<progress_snapshot>> read(
        const student_context& context, call_priority priority) override;

private:
    // Each of these fills in a part of `snapshot`, and returns the error that prevented it.
    using failure = std::optional<base::error>;
    async::task<failure> read_with_token(
        const student_access& student, progress_snapshot& snapshot, call_priority priority);
    async::task<failure> read_enrollment(
        const student_access& student, progress_snapshot& snapshot, call_priority priority);
    async::task<failure> read_joining_date(progress_snapshot& snapshot, call_priority priority);
    async::task<failure> read_tasks(
        const student_access& student, progress_snapshot& snapshot, call_priority priority);

    async::task<failure> verify_token(const student_access& student, call_priority priority);

    stepik_client& stepik_;
    token_refresh tokens_;
    const base::keyring& keys_;
};

} // namespace coursegate::stepik_sync
