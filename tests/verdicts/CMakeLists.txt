# One rule, four faces: what boomstream-grant opens, what people are told, what a preview promises, and what Boomstream has. The
# domain folders of both services are plain code, so the test compiles what it needs of them.
set(grants ${CMAKE_SOURCE_DIR}/services/boomstream-grant)
set(gateway ${CMAKE_SOURCE_DIR}/services/web-gateway)
add_executable(verdicts_test verdicts_test.cpp ${grants}/domain/reconcile.cpp ${grants}/domain/plan_buyers.cpp
    ${grants}/domain/wishes.cpp ${grants}/domain/types.cpp ${grants}/domain/moscow_time.cpp ${gateway}/domain/catalog/gains.cpp)
target_include_directories(verdicts_test PRIVATE ${grants} ${gateway})
target_link_libraries(verdicts_test PRIVATE coursegate_courses rapidcheck)
coursegate_test_program(verdicts_test unit)
