# shellcheck shell=sh
# Reads and changes the settings file $env_file, for the scripts in this folder.
env_file=.env

setting() { # NAME
  [ ! -e "$env_file" ] || sed -n "s/^$1=//p" "$env_file" | tail -n 1 | tr -d "\"'"
}

# The line goes first, because Compose substitutes only variables of earlier lines. A crash leaves the old file.
save_setting() { # NAME VALUE
  [ "$(setting "$1")" != "$2" ] || return 0
  cp -p "$env_file" "$env_file.new"
  { printf '%s=%s\n' "$1" "$2" && sed "/^#\{0,1\}$1=/d" "$env_file"; } >"$env_file.new"
  mv "$env_file.new" "$env_file"
}
