coursegate_lib(runtime PUBLIC coursegate_base coursegate_async coursegate_http coursegate_db coursegate_amqp coursegate_events coursegate_mail
  PRIVATE coursegate_outbox coursegate_slices coursegate_log coursegate_metrics fmt::fmt)
target_compile_definitions(coursegate_runtime PRIVATE COURSEGATE_VERSION="${PROJECT_VERSION}")
if(TARGET runtime_test)
  target_compile_definitions(runtime_test PRIVATE COURSEGATE_VERSION="${PROJECT_VERSION}")
endif()
# Before the C library in the order of linking, so that its malloc is the one; a sanitizer brings its own.
if(NOT SANITIZE AND NOT SANITIZE_THREADS)
  target_link_libraries(coursegate_runtime PUBLIC PkgConfig::jemalloc)
endif()
