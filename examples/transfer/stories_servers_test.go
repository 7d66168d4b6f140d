//go:build linux

package transfer

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
)

// This file has what the stories do to the servers of each product.

const (
	markerTable  = "tenet_markers"
	markerSchema = "CREATE TABLE tenet_markers (branch VARCHAR(64) PRIMARY KEY)"
)

// A product is a kind of server.
type product struct {
	name string
	// template is stopped. It has the tables, and the user app with only the
	// privileges that the manual lists.
	template *sqlserver.Server
}

func (p *product) isPostgres() bool { return p.name == "PostgreSQL" }

var mysqlTerms = strings.NewReplacer("SHOW MASTER STATUS", "SHOW BINARY LOG STATUS", "CHANGE MASTER", "CHANGE REPLICATION SOURCE",
	"MASTER", "SOURCE", "master", "source", "SLAVE", "REPLICA", "slave", "replica")

// translate takes a statement in MariaDB's terms.
func (p *product) translate(statement string) string {
	if p.name == "MySQL" {
		return mysqlTerms.Replace(statement)
	}
	return statement
}

func newProducts(t *testing.T) []*product {
	// A lock that times out would end the story of the full pool by itself.
	innodb := []string{"log-bin=log", "relay-log=relay", "sync-binlog=1", "binlog-format=ROW", "max-connections=400",
		"innodb-buffer-pool-size=32M", "innodb-lock-wait-timeout=3600", "performance-schema=OFF"}
	var servers [3]*sqlserver.Server
	var errs [3]error
	var starts sync.WaitGroup
	starts.Go(func() {
		servers[0], errs[0] = sqlserver.Postgres("pgx", "max_connections=200", "max_prepared_transactions=100", "shared_buffers=16MB")
	})
	starts.Go(func() {
		servers[1], errs[1] = sqlserver.MariaDB("mysql", slices.Concat(innodb, []string{"innodb-log-file-size=8M"})...)
	})
	starts.Go(func() {
		servers[2], errs[2] = sqlserver.MySQL("mysql", slices.Concat(innodb, []string{
			"innodb-redo-log-capacity=8M", "plugin-load-add=semisync_source.so", "plugin-load-add=semisync_replica.so",
		})...)
	})
	starts.Wait()

	var rows []string
	for id := range len(stories) * len(servers) * len(variants()) {
		rows = append(rows, fmt.Sprintf("(%d, %d)", id, opening))
	}
	var products []*product
	b := &bank{T: t}
	for i, name := range []string{"PostgreSQL", "MariaDB", "MySQL"} {
		p := &product{name, own(t)(servers[i], errs[i])}
		admin := direct(p.template).open(t)
		b.exec(admin, Schema, markerSchema, "CREATE TABLE journal (id BIGINT PRIMARY KEY)", "INSERT INTO accounts VALUES "+strings.Join(rows, ","))
		if p.isPostgres() {
			b.exec(admin, "CREATE USER app PASSWORD 'app'")
		} else {
			b.exec(admin, "CREATE USER app IDENTIFIED BY 'app'", "GRANT PROCESS ON *.* TO app",
				"CREATE USER copier IDENTIFIED BY 'copier'", "GRANT REPLICATION SLAVE ON *.* TO copier")
		}
		if name == "MySQL" {
			b.exec(admin, "GRANT XA_RECOVER_ADMIN ON *.* TO app")
		}
		b.exec(admin, "GRANT SELECT, UPDATE ON accounts TO app", "GRANT INSERT ON journal TO app", "GRANT SELECT, INSERT, DELETE ON tenet_markers TO app")
		require.NoError(t, admin.Close())
		p.template.Stop()
		products = append(products, p)
	}
	return products
}

type replication int

const (
	noReplica replication = iota
	asynchronous
	synchronous
)

// A site is the database under test.
type site struct {
	*bank
	product          *product
	address          *balancer
	primary, replica *sqlserver.Server
	admin, next      *sql.DB // of the primary and of the replica
	isDisconnected   bool
}

func adminOf(t *testing.T, s *sqlserver.Server) *sql.DB {
	db := direct(s).open(t)
	db.SetMaxIdleConns(0) // the servers are killed
	return db
}

// asApp returns a source with the user app.
func asApp(s source) source {
	_, address, _ := strings.Cut(s.DSN, "@")
	if s.Driver == "mysql" {
		return source{s.Driver, "app:app@" + address}
	}
	return source{s.Driver, "postgres://app:app@" + address}
}

func newSite(t *testing.T, p *product, r replication) *site {
	s := &site{bank: &bank{T: t}, product: p}
	if p.isPostgres() {
		s.primary = own(t)(p.template.Copy())
	} else {
		s.primary = own(t)(p.template.Copy("server-id=1"))
	}
	s.admin = adminOf(t, s.primary)
	s.address = newBalancer(t, s.primary)
	switch {
	case r == noReplica:
	case p.isPostgres():
		s.startStandby(r)
	default:
		s.startReplica(r)
	}
	return s
}

func (s *site) startStandby(r replication) {
	if r == synchronous {
		s.exec(s.admin, "GRANT pg_read_all_stats TO app")
	}
	s.replica = own(s.T)(s.primary.Standby())
	s.next = adminOf(s.T, s.replica)
	state := "async"
	if r == synchronous {
		s.exec(s.admin, "ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()")
		state = "sync"
	}
	s.await("the standby is connected", func() bool {
		return s.ints(s.admin, "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = '"+state+"'") != nil
	})
}

// run executes statements in MariaDB's terms.
func (s *site) run(db *sql.DB, statements ...string) {
	for _, statement := range statements {
		s.exec(db, s.product.translate(statement))
	}
}

func (s *site) startReplica(r replication) {
	s.replica = own(s.T)(s.product.template.Copy("server-id=2", "read-only=ON"))
	s.next = adminOf(s.T, s.replica)
	if r == synchronous {
		s.run(s.admin, "SET GLOBAL rpl_semi_sync_master_timeout = 1000000000", "SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC",
			"SET GLOBAL rpl_semi_sync_master_enabled = ON")
		s.run(s.next, "SET GLOBAL rpl_semi_sync_slave_enabled = ON")
	}
	_, port, _ := strings.Cut(s.primary.Address(), ":")
	file, position := s.logPosition()
	change := fmt.Sprintf("CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %s, MASTER_USER = 'copier', MASTER_PASSWORD = 'copier', "+
		"MASTER_LOG_FILE = '%s', MASTER_LOG_POS = %d", port, file, position)
	if s.product.name == "MySQL" {
		change += ", GET_SOURCE_PUBLIC_KEY = 1"
	}
	s.run(s.next, change, "START SLAVE")
	s.await("the replica is connected", func() bool {
		return s.ints(s.admin, "SELECT 1 FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'") != nil
	})
}

func (s *site) logPosition() (file string, position int) {
	columns := []any{&file, &position, new(any), new(any)}
	if s.product.name == "MySQL" {
		columns = append(columns, new(any))
	}
	require.NoError(s, s.admin.QueryRow(s.product.translate("SHOW MASTER STATUS")).Scan(columns...))
	return file, position
}

// catchUp waits until the replica has applied all that the primary has logged.
func (s *site) catchUp() {
	if s.product.isPostgres() {
		var position string
		require.NoError(s, s.admin.QueryRow("SELECT pg_current_wal_flush_lsn()::text").Scan(&position))
		s.await("the standby has caught up", func() bool {
			return s.ints(s.next, "SELECT 1 WHERE pg_last_wal_replay_lsn() >= '"+position+"'") != nil
		})
		return
	}
	file, position := s.logPosition()
	query := fmt.Sprintf("SELECT COALESCE(MASTER_POS_WAIT('%s', %d, %.0f), -1)", file, position, timeout.Seconds())
	require.GreaterOrEqual(s, s.ints(s.next, s.product.translate(query))[0], 0, "the replica has caught up")
}

func (s *site) disconnectReplica() {
	s.catchUp()
	s.isDisconnected = true
	if s.product.isPostgres() {
		s.replica.Stop()
		return
	}
	s.run(s.next, "STOP SLAVE")
}

// failOver kills the primary. A replica that is connected first applies what it
// has received, as with any tool for failovers.
func (s *site) failOver() {
	if !s.isDisconnected {
		s.catchUp()
	}
	s.primary.Stop()
	if s.isDisconnected && s.product.isPostgres() {
		require.NoError(s, s.replica.Start())
	}
	s.promoteReplica()
}

// demotePrimary leaves the former primary up, and the address leading to it.
func (s *site) demotePrimary() {
	if s.product.isPostgres() {
		s.catchUp()
		require.NoError(s, s.primary.Demote())
		return
	}
	s.exec(s.admin, "SET GLOBAL read_only = ON")
	s.catchUp()
}

func (s *site) promoteReplica() {
	if s.product.isPostgres() {
		s.exec(s.next, "SELECT pg_promote()")
	} else {
		s.run(s.next, "STOP SLAVE", "RESET SLAVE ALL", "SET GLOBAL read_only = OFF")
	}
	s.primary = s.replica
	s.admin = s.next
	s.address.primary.Store(s.primary)
}

// killSessions ends all sessions of the applications at the server.
func (s *site) killSessions() {
	if s.product.isPostgres() {
		s.exec(s.admin, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'")
		return
	}
	conn, err := s.admin.Conn(s.Context())
	require.NoError(s, err)
	for _, id := range s.ints(s.admin, "SELECT id FROM information_schema.processlist WHERE user = 'app'") {
		_, _ = conn.ExecContext(s.Context(), fmt.Sprint("KILL ", id)) // the session may have ended
	}
	require.NoError(s, conn.Close())
}

func (s *site) rollBackPrepared() {
	query, statement := "SELECT 0, 0, 0, quote_literal(gid) FROM pg_prepared_xacts", "ROLLBACK PREPARED "
	if !s.product.isPostgres() {
		query, statement = "XA RECOVER", "XA ROLLBACK "
	}
	if s.product.name == "MariaDB" {
		s.await("no session holds a branch", func() bool {
			return s.ints(s.admin, "SELECT 1 FROM information_schema.innodb_trx WHERE trx_rows_modified > 1 AND trx_mysql_thread_id > 0") == nil
		})
	}
	rows, err := s.admin.Query(query)
	require.NoError(s, err)
	for rows.Next() {
		var format, split int
		var id string
		require.NoError(s, rows.Scan(&format, &split, new(int), &id))
		if !s.product.isPostgres() {
			id = fmt.Sprintf("'%s', '%s', %d", id[:split], id[split:], format)
		}
		s.exec(s.admin, statement+id)
	}
	require.NoError(s, rows.Err())
}

// revokeDefaults takes from app what PostgreSQL grants to everyone, and what
// two-phase commit does not need. MySQL and MariaDB grant nothing by default.
func (s *site) revokeDefaults() {
	if !s.product.isPostgres() {
		return
	}
	s.exec(s.admin, "REVOKE ALL ON pg_stat_replication, pg_stat_activity, pg_roles, pg_proc FROM PUBLIC",
		`DO $$ DECLARE f regprocedure; BEGIN
			FOR f IN SELECT oid FROM pg_proc WHERE proname ~ '^txid_|^pg_(logical|walfile|current_wal|last_|postmaster|backend_pid|has_role)' LOOP
				EXECUTE 'REVOKE EXECUTE ON FUNCTION ' || f || ' FROM PUBLIC';
			END LOOP;
		END $$`)
}
