package faults

import (
	"database/sql"
	"strings"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/tenet-go/tenet/faulttest"
)

func dsn(n *faulttest.Node) string {
	return "postgres://test@127.0.0.1:" + n.Port("sql") + "/postgres?sslmode=disable"
}

func postgres(level sql.IsolationLevel) faulttest.Config {
	return faulttest.Config{
		Init: func(*faulttest.Node) []string {
			return strings.Fields("initdb -D data -U test --auth=trust --no-sync --no-locale")
		},
		Command: func(n *faulttest.Node) []string {
			return strings.Fields("postgres -D data -h 127.0.0.1 -p " + n.Port("sql") +
				" --unix_socket_directories= --deadlock_timeout=20ms --fsync=off")
		},
		Unprivileged: true,
		Workload:     faulttest.ListAppend("serializable", faulttest.SQL("pgx", level, dsn)),
		Faults:       []faulttest.Fault{faulttest.Kill, faulttest.Pause},
	}
}

func TestPostgresSerializable(t *testing.T) {
	needServers(t)
	faulttest.Check(t, postgres(sql.LevelSerializable))
}
