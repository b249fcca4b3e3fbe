# Checks that grant decisions, pages, rule previews and Boomstream agree on access. The domain folders of both
# services are plain code, so the test compiles what it needs of them.
set(grants ${CMAKE_SOURCE_DIR}/services/boomstream-grant)
set(gateway ${CMAKE_SOURCE_DIR}/services/web-gateway)
file(GLOB plan_sources CONFIGURE_DEPENDS ${grants}/domain/plan/*.cpp)
set(sources verdicts_test.cpp ${plan_sources} ${gateway}/domain/catalog/rule_impact.cpp)
add_executable(verdicts_test ${sources})
coursegate_unity_build(verdicts_test ${sources})
target_include_directories(verdicts_test PRIVATE ${grants} ${gateway})
target_link_libraries(verdicts_test PRIVATE coursegate_boomstream coursegate_courses rapidcheck)
coursegate_test_program(verdicts_test unit)

# The whole of boomstream-grant against the sandbox's Boomstream, in one process.
set(sources single_subscriptions_pgtest.cpp free_lessons_pgtest.cpp)
add_executable(playback_pgtest ${sources})
target_link_libraries(playback_pgtest PRIVATE boomstream-grant-lib sandbox-lib)
coursegate_unity_build(playback_pgtest ${sources})
coursegate_test_program(playback_pgtest pg)
