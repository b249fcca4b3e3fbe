coursegate_service(publisher
  LIBS coursegate_site coursegate_runtime coursegate_outbox coursegate_events coursegate_db coursegate_metrics
    coursegate_courses coursegate_images coursegate_input coursegate_pdf nlohmann_json::nlohmann_json
  TEST coursegate_slices)
