# The section databases, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# On a developer's machine without the servers, the tests are skipped, and say
# how to get them. In CI they fail instead.
run_databases() {
  heading "transactions across PostgreSQL and MariaDB"
  command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || provide postgresql
  command -v mariadb-install-db >/dev/null || provide mariadb-server
  go test -C examples/transfer -vet=off -count=1 -timeout 20m -failfast . -databases -v
}
