# Turns the Russian catalogue into an untranslated English one, which msgen then fills with its keys.

# The header, which ends at the first empty line.
1,/^$/ {
    s/Language: ru/Language: en/
    s/nplurals=.*;/nplurals=2; plural=(n != 1);/
    b
}

/^msgstr/,/^$/ {
    /^"/d
    /^msgstr\[2\]/d
    s/ ".*/ ""/
}
