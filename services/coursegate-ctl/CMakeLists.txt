coursegate_service(coursegate-ctl LIBS coursegate_runtime coursegate_slices coursegate_faults coursegate_input coursegate_http coursegate_amqp coursegate_db
  coursegate_courses coursegate_probe coursegate_log nlohmann_json::nlohmann_json fmt::fmt OpenSSL::Crypto)
# Boost.Process works with std::filesystem: no extra library to link
target_compile_definitions(coursegate-ctl-lib PUBLIC COURSEGATE_VERSION="${PROJECT_VERSION}" PRIVATE BOOST_PROCESS_USE_STD_FS)
if(TARGET coursegate-ctl_mqtest)
  add_dependencies(coursegate-ctl_mqtest coursegate-ctl web-gateway) # the tests run the programs themselves
endif()
