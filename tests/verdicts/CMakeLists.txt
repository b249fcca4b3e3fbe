# Checks that grant decisions, pages, rule previews and Boomstream agree on access. The domain folders of both
# services are plain code, so the test compiles what it needs of them.
set(grants ${CMAKE_SOURCE_DIR}/services/boomstream-grant)
set(gateway ${CMAKE_SOURCE_DIR}/services/web-gateway)
add_executable(verdicts_test verdicts_test.cpp ${grants}/domain/reconcile.cpp ${grants}/domain/plan_buyers.cpp ${grants}/domain/video_changes.cpp
    ${grants}/domain/plan_unlocks.cpp ${grants}/domain/shared_buyers.cpp ${grants}/domain/desired_grants.cpp
    ${gateway}/domain/catalog/rule_impact.cpp)
target_include_directories(verdicts_test PRIVATE ${grants} ${gateway})
target_link_libraries(verdicts_test PRIVATE coursegate_boomstream coursegate_courses rapidcheck)
coursegate_test_program(verdicts_test unit)

# The whole of boomstream-grant against the sandbox's Boomstream, in one process.
set(sources single_subscriptions_pgtest.cpp free_lessons_pgtest.cpp)
add_executable(playback_pgtest ${sources})
target_link_libraries(playback_pgtest PRIVATE boomstream-grant-lib sandbox-lib)
coursegate_unity_build(playback_pgtest ${sources})
coursegate_test_program(playback_pgtest pg)
