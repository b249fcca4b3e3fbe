#include "domain/deployment_advice.hpp"

#include "coursegate/faults/faults.hpp"

#include <catch2/catch.hpp>

#include <fstream>

using namespace coursegate;
using ctl::advice_for_deployment;

namespace {

struct deployment_settings
{
    const ctl::setting_values package;
    const ctl::setting_values managed{{"MIGRATE_DATABASE_URL", "postgresql://owner@db.example.org/school"}};
    const ctl::setting_values compose{{"ADMIN_PORT", "9080"},
        {"MIGRATE_DATABASE_URL", "postgresql://owner@postgres/coursegate"},
        {"AMQP_URL", "amqp://admin@rabbitmq"}};
    const ctl::setting_values single{{"TOKEN_SECRET", "secret"}, {"KUBERNETES_SERVICE_HOST", "10.0.0.1"}};
    const ctl::setting_values kubernetes{
        {"ADMIN_PORT", "9080"}, {"KUBERNETES_SERVICE_HOST", "10.0.0.1"}, {"POD_NAMESPACE", "school"}};
};

// The commands of the slices' problems, and the strings of `doctor` that have more than one word.
std::vector<std::string> possible_advice()
{
    std::vector<std::string> out;
    for (const auto& kind : faults::kinds())
        out.push_back(kind.command);
    std::ifstream source("services/coursegate-ctl/commands/doctor.cpp");
    for (std::string line; std::getline(source, line);)
        for (auto at = line.find('"'); at != line.npos; at = line.find('"', at + 1))
            if (const auto text = line.substr(at + 1, line.find('"', at + 1) - at - 1);
                text.find(' ') != text.npos)
                out.push_back(text.ends_with(' ') ? text + "coursegate@billing" : text);
    return out;
}

} // namespace

TEST_CASE_METHOD(deployment_settings, "advice fits the deployment")
{
    const std::string restart = "systemctl restart coursegate@keep-queues";
    CHECK(advice_for_deployment(package, restart) == restart);
    CHECK(advice_for_deployment(single, restart) == "s6-svc -ru /run/coursegate/keep-queues");
    CHECK(advice_for_deployment(compose, restart) == "docker compose up -d --force-recreate keep-queues");
    CHECK(advice_for_deployment(kubernetes, restart) ==
          "kubectl apply -k . && kubectl -n school rollout restart deploy/ctl");

    const std::string logs = "journalctl -u coursegate@billing -n 30";
    CHECK(advice_for_deployment(single, logs) == "search the container's log for billing");
    CHECK(advice_for_deployment(compose, logs) == "docker compose logs --tail 30 billing");
    CHECK(advice_for_deployment(kubernetes, logs) == "kubectl -n school logs --tail 30 deploy/billing");

    CHECK(advice_for_deployment(single, "coursegate-ctl migrate") == "coursegate-ctl migrate");
    CHECK(advice_for_deployment(compose, "coursegate-ctl migrate") == "docker compose run --rm ctl migrate");

    const std::string backup = "coursegate-ctl backup setup /mnt/backups";
    CHECK(advice_for_deployment(package, backup) == backup);
    CHECK(advice_for_deployment(compose, backup) == "./backup setup /mnt/backups");
    for (const auto& deployment : {managed, single, kubernetes}) {
        CHECK_FALSE(ctl::has_own_database(deployment));
        CHECK_THAT(advice_for_deployment(deployment, backup), Catch::Contains("database provider"));
    }
}

TEST_CASE_METHOD(
    deployment_settings, "no advice in a container needs a command that works only with the package")
{
    const auto all = possible_advice();
    REQUIRE_THAT(all, Catch::VectorContains(std::string("systemctl restart postgresql")));
    for (const auto& advice : all)
        for (const auto& deployment : {compose, single, kubernetes})
            for (const auto* command :
                {"systemctl", "journalctl", "runuser", "timedatectl", "rabbitmq-diagnostics",
                    "coursegate-ctl setup", "coursegate-ctl backup", "coursegate-ctl upgrade"})
                CHECK_THAT(advice_for_deployment(deployment, advice), !Catch::StartsWith(command));
}
