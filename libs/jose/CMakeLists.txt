find_library(cjose cjose REQUIRED) # its pkg-config file needs Jansson's headers, which nothing here includes
coursegate_lib(jose PUBLIC coursegate_base nlohmann_json::nlohmann_json PRIVATE ${cjose} OpenSSL::Crypto)
