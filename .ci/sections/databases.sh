# The section databases, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

# On a developer's machine without the servers, the tests are skipped, and say
# how to get them. In CI they fail instead.
run_databases() {
  heading "transactions across PostgreSQL and MariaDB, and behind PgBouncer"
  command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || provide postgresql
  command -v mariadb-install-db >/dev/null || provide mariadb-server
  command -v pgbouncer >/dev/null || [ -x /usr/sbin/pgbouncer ] || provide pgbouncer
  go test -C examples/transfer -vet=off -count=1 -timeout 30m -failfast . -databases -v
  databases_mysql
}

# The subshell removes the server when it ends.
databases_mysql() (
  version=8.4.2
  heading "transactions across PostgreSQL and MySQL"
  if [ -z "${TENET_MYSQLD:-}" ] && command -v micromamba >/dev/null; then
    # Under root, the server runs as the user nobody, who may be unable to enter the checkout.
    dir=$(mktemp -d)
    trap 'rm -rf "$dir"' EXIT
    chmod 755 "$dir"
    micromamba create -qy -p "$dir/mysql" -c conda-forge --override-channels "mysql-server=$version"
    export TENET_MYSQLD=$dir/mysql/bin/mysqld
  fi
  # The tests with replicas have run above, and those with a toolkit use only PostgreSQL.
  go test -C examples/transfer -vet=off -count=1 -timeout 30m -failfast . -databases -mysql -short -v -skip 'Failover|Switchover|TestWith'
)
