# Shared by every script: where things are, building when needed, running the launcher.
# Source it after `set -euo pipefail`.

skein_root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
skein_modules="$skein_root/tests/system/target"
skein_jar="$skein_modules/skein-system-tests.jar"
skein_launcher="$skein_root/dist/target/skein/bin/skein"

# The running cluster's directory; --data on a command line takes precedence for commands about the cluster.
export SKEIN_DATA="${SKEIN_DATA:-$skein_root/.skein/cluster}"
# Runs keep their files below the working directory, and class data archives stay in the checkout.
export SKEIN_STATE="${SKEIN_STATE:-.skein}" SKEIN_CACHE="${SKEIN_CACHE:-$skein_root/.skein/cache}"

skein_fail() {
  printf '%s: %s\n' "$(basename "$0")" "$1" >&2
  exit "${2:-1}"
}

skein_java() {
  if [[ -n "${JAVA_HOME:-}" ]]; then
    printf '%s/bin/java' "$JAVA_HOME"
  else
    command -v java || skein_fail "java: not found (expected: Java 25 or later on the PATH, or JAVA_HOME)"
  fi
}

# skein_is_stale FILE: whether any source, resource or pom is newer than this product of the build.
skein_is_stale() {
  [[ -f "$1" && -x "$skein_launcher" ]] || return 0
  local newer
  newer="$(find "$skein_root/pom.xml" "$skein_root"/{.,tools,tests}/*/{pom.xml,src/main} \
    -type f -newer "$1" -print -quit)"
  [[ -n "$newer" ]]
}

# Reduces Maven's output to one line per module and its errors.
skein_build_progress() {
  local line failed='' module='^\[INFO\] Building (.*[^ ]) +(\[[0-9]+/[0-9]+\])$'
  while IFS= read -r line || [[ -n "$line" ]]; do
    # Maven resets colours that it never set.
    line="${line//$'\e[0m'/}"
    [[ "$line" == '[ERROR]'* ]] && failed=yes
    if [[ "$line" =~ $module ]]; then
      printf '  %s %s\n' "${BASH_REMATCH[2]}" "${BASH_REMATCH[1]}"
    elif [[ -z "$line" || "$line" == '[INFO]'* || "$line" == '[WARNING]'* ]]; then
      continue
    elif [[ -n "$failed" || "$line" != ' '* ]]; then # an indented line before any error continues a warning
      printf '%s\n' "$line"
    fi
  done
}

# skein_build [MODULE JAR]: builds the skein command, and a module of tests/ if named, unless nothing has changed.
# SKEIN_BUILD=never trusts what is there.
skein_build() {
  [[ "${SKEIN_BUILD:-auto}" == never ]] && return 0
  local module="${1:-}" built="${2:-$skein_root/dist/target/assembled}"
  skein_is_stale "$built" || return 0
  command -v mvn > /dev/null || skein_fail "mvn: not found (expected: Maven 3.10 or later on the PATH)"
  mkdir -p "$skein_root/.skein"
  (
    # Two scripts at once must not build into the same directories.
    if command -v flock > /dev/null; then
      flock 9
    fi
    skein_is_stale "$built" || exit 0
    printf 'building (mvn -DskipTests package) ...\n' >&2
    cd "$skein_root"
    # Jars of earlier versions would stay beside the new ones.
    [[ -z "$module" ]] || rm -rf "$skein_root/$module/target/lib"
    mvn -B -ntp -Pscripts -Ddist.archive.skip -pl "dist${module:+,$module}" -am package < /dev/null 2>&1 |
      skein_build_progress >&2 || exit 1
    touch "$built"
    rm -rf "$skein_root/.skein/cache"
  ) 9> "$skein_root/.skein/build.lock" || skein_fail "the build failed; see the lines above"
}

# skein_exec [ARG...]: replaces the script by the skein command.
skein_exec() {
  skein_build
  [[ -x "$skein_launcher" ]] || skein_fail "$skein_launcher: not found (expected: built by mvn package)"
  # The deliberate defects of --mutation are test code, and not in the archive.
  local defects
  # shellcheck disable=SC2012 # Maven chooses the names
  defects="$(ls -t "$skein_root"/replication/target/skein-replication-*-tests.jar | head -n 1)"
  SKEIN_CLASSPATH="${SKEIN_CLASSPATH:+$SKEIN_CLASSPATH:}$defects" exec "$skein_launcher" "$@"
}

# skein_exec_test MAIN [ARG...]: the same for a program of the system tests, which are not in the archive.
skein_exec_test() {
  skein_build tests/system "$skein_jar"
  local support=("$skein_modules"/lib/skein-core-*-tests.jar)
  export SKEIN_MAIN="$1" SKEIN_CLASSPATH="$skein_jar:${support[0]}" SKEIN_ROOT="$skein_root"
  skein_exec "${@:2}"
}
