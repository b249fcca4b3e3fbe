// The course configured in the environment. It is written at each start and overrides the stored values.
#pragma once

#include "domain/course.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>

namespace coursegate::web_gateway {

// start() writes the course in one transaction, with an audit row and course_connected if the course is new
// or changed. A crash before COMMIT stores nothing; after COMMIT the next start finds nothing to change.
// Several gateways that start together write the same values. Before that, start() stores the missing HMACs of all
// courses' keys, which a migration cannot compute.
class environment_course final : public async::component
{
public:
    environment_course(db::pool& db, const base::keyring& keys, std::optional<course_settings> from_env);

    std::string_view name() const override { return "environment-course"; }
    async::task<void> start() override; // throws base::dependency_down
    async::task<void> stop() override;
    async::health check() const override;

private:
    db::pool& db_;
    const base::keyring& keys_;
    std::optional<course_settings> configured_;
};

} // namespace coursegate::web_gateway
