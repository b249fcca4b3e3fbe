# Writes OUTPUT, a C++ file that holds the bytes of each of FILES (relative to FOLDER).
set(text "// Made by embed.cmake from the files named below.\n#include \"embedded.hpp\"\n\n")
string(APPEND text "#pragma GCC diagnostic ignored \"-Wc++26-extensions\" // #embed\n")
string(APPEND text "namespace coursegate::sandbox {\n\nstd::string_view embedded_file(std::string_view name)\n{\n")
foreach(name IN LISTS FILES)
  string(APPEND text "    if (name == \"${name}\") {\n        static const unsigned char bytes[] = {\n#embed \"${FOLDER}/${name}\"\n};\n")
  string(APPEND text "        return {reinterpret_cast<const char*>(bytes), sizeof bytes};\n    }\n")
endforeach()
file(WRITE ${OUTPUT} "${text}    return {};\n}\n\n} // namespace coursegate::sandbox\n")
