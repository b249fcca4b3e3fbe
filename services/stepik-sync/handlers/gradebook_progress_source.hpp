// Reads one student's row of the gradebook with the author's application, in one call.
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/base/keyring.hpp"
#include "handlers/progress_source.hpp"

namespace coursegate::stepik_sync {

class gradebook_source final : public progress_source
{
public:
    gradebook_source(stepik_client& stepik, const base::keyring& keys) : stepik_(stepik), keys_(keys) {}

    async::task<base::result<progress_snapshot>> read(
        const student_context& context, call_priority priority) override;

private:
    stepik_client& stepik_;
    const base::keyring& keys_;
};

} // namespace coursegate::stepik_sync
