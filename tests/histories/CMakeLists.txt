# Histories against web-gateway, boomstream-grant and the sandbox's Boomstream, in one process.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_executable(histories_pgtest ${sources})
target_link_libraries(histories_pgtest PRIVATE web-gateway-lib boomstream-grant-lib sandbox-lib)
coursegate_unity_build(histories_pgtest ${sources})
coursegate_test_program(histories_pgtest pg)
