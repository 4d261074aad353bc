# shellcheck shell=bash
# Keeps what the caller's shell exports from changing our scripts. Sourced before anything else, not run.
#
# Scripts find their own folder with realpath and not with cd: the caller may export CDPATH, or call a script by
# a symbolic link. Variables for our programs, for make and for the compiler (CC, CFLAGS, PKG_CONFIG_PATH) stay.

# Removes exported functions: they may replace commands such as cd or grep.
while read -r _ _ name; do
  unset -f "$name"
done < <(declare -Fx)

manual() { # FILE: prints the comment at its top
  sed -n '1d; /^#/!q; s/^# \{0,1\}//p' "$1"
}

# The way in for a system that cannot build the programs. README.md has the same commands.
USE_DOCKER='run the demonstration with Docker, in the folder of start.sh:
    docker compose -f docker-compose.yaml -f examples/demonstration.compose.yaml --profile suite up -d --build
    docker compose exec tracker monitor
    docker compose logs exporter
    docker compose exec -T tracker tail -f tracker.log | jq .
    docker compose --profile suite down'

# Up to here, this file must work with the bash 3.2 and the sed of macOS.
if [[ $OSTYPE != [Ll]inux* || ! -d /proc/self ]]; then
  case ${1-} in -h | --help) manual "$0" && exit ;; esac
  echo "${0##*/}: the programs need Linux with /proc; on this system, $USE_DOCKER" >&2
  exit 1
fi

# Resets options that were exported in SHELLOPTS and BASHOPTS, here and for the shells that we start.
set +o noclobber +o noglob +o posix +o errexit +o nounset +o xtrace +o verbose +o allexport +o monitor
shopt -u nullglob failglob dotglob nocaseglob nocasematch xpg_echo lastpipe
export -n SHELLOPTS BASHOPTS

unset name CDPATH GLOBIGNORE BASH_ENV ENV POSIXLY_CORRECT GREP_OPTIONS COMPOSE_FILE

# If the caller has closed a standard descriptor, the next file that is opened would take its place.
[ -e "/proc/$$/fd/0" ] || exec </dev/null
[ -e "/proc/$$/fd/1" ] || exec >/dev/null
[ -e "/proc/$$/fd/2" ] || exec 2>/dev/null
