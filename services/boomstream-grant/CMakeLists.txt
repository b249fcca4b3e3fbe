coursegate_service(boomstream-grant
  LIBS coursegate_boomstream coursegate_budget coursegate_base coursegate_async coursegate_log coursegate_metrics coursegate_events coursegate_db coursegate_amqp
       coursegate_outbox coursegate_courses coursegate_http coursegate_images coursegate_slices coursegate_runtime nlohmann_json::nlohmann_json fmt::fmt
  TEST coursegate_faults)
