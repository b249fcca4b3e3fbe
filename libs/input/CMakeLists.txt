# libutf8proc: what Unicode says of a character. libphonenumber: which numbers there are, in each country.
find_library(utf8proc utf8proc REQUIRED)
find_library(phonenumber libphonenumber.so.8 REQUIRED)
find_library(protobuf protobuf REQUIRED) # in which libphonenumber hands numbers over
find_library(zxcvbn zxcvbn REQUIRED) # how many tries a password takes
find_library(idn2 idn2 REQUIRED) # domains in any alphabet
coursegate_lib(input PUBLIC coursegate_base coursegate_texts PRIVATE ${utf8proc} ${phonenumber} ${protobuf} ${zxcvbn} ${idn2})
