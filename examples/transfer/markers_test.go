//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

var withMarkers = sqltx.Options{MarkerTable: markerTable}

func (b *bank) createMarkers() {
	for _, db := range []*sql.DB{b.pg, b.my} {
		b.exec(db, "DROP TABLE IF EXISTS "+markerTable, markerSchema)
	}
}

func (b *bank) markers() int {
	const query = "SELECT 1 FROM " + markerTable
	return len(b.ints(b.pg, query)) + len(b.ints(b.my, query))
}

func (b *bank) hasMarkerTable(db *sql.DB) bool {
	return b.ints(db, "SELECT 1 FROM information_schema.tables WHERE table_name = '"+markerTable+"' AND table_schema IN ('public', 'tenet')") != nil
}

func TestOpenCreatesATableWhereTheServerKeepsNoOutcomes(t *testing.T) {
	b := newBank(t)
	config := b.config("")
	require.NoError(t, b.open(config, b.pools(nil)).Shutdown(t.Context()))
	b.exec(b.my, "DROP TABLE IF EXISTS "+markerTable)
	_, err := sqltx.Inspect(t.Context(), config, b.pools(nil))
	require.NoError(t, err)
	require.False(t, b.hasMarkerTable(b.my), "Inspect changes nothing")

	b.sources[1].DSN += "&default_storage_engine=MyISAM"
	require.NoError(t, move(b.open(config, b.pools(nil)), 1))
	require.True(t, b.hasMarkerTable(b.my))
	require.False(t, b.hasMarkerTable(b.pg))

	require.NoError(t, move(b.open(b.config("named"), b.poolsWith(withMarkers)), 2))
	require.True(t, b.hasMarkerTable(b.pg))
}

// The test follows the advice of the error.
func TestAUserWhoMayNotCreateTheTable(t *testing.T) {
	b := newBank(t)
	const user = "clerk@'127.0.0.1'"
	b.exec(b.my, "CREATE USER "+user, "GRANT PROCESS ON *.* TO "+user, "GRANT ALL ON accounts TO "+user, "GRANT ALL ON journal TO "+user)
	defer b.exec(b.my, "DROP USER "+user)
	if *useMySQL {
		b.exec(b.my, "GRANT XA_RECOVER_ADMIN ON *.* TO "+user)
	}
	_, address, _ := strings.Cut(mariadb.DSN, "@")
	b.sources[1].DSN = "clerk@" + address
	require.ErrorContains(t, b.refusal(b.pools(nil)), "run "+markerSchema+", and grant SELECT, INSERT and DELETE on it")

	b.exec(b.my, markerSchema, "GRANT SELECT, INSERT, DELETE ON "+markerTable+" TO "+user)
	require.NoError(t, move(b.open(b.config(""), b.pools(nil)), 1))
}

func TestMarkersAreDeleted(t *testing.T) {
	eachBank(t, func(b *bank) {
		b.createMarkers()
		// Neither a marker of another log nor that of a prepared branch is in the way.
		const foreign = "INSERT INTO " + markerTable + " VALUES ('tenet-00000000-00000000-0000000000000000-%d-0000')"
		b.exec(b.my, fmt.Sprintf(foreign, 1))
		open, err := b.my.Begin()
		require.NoError(b, err)
		defer func() { _ = open.Rollback() }() // for a test that fails
		_, err = open.Exec(fmt.Sprintf(foreign, 2))
		require.NoError(b, err)
		_, err = open.Exec("INSERT INTO " + markerTable + " VALUES ('the last')")
		require.NoError(b, err)

		m := b.open(b.config(""), b.poolsWith(withMarkers))
		for id := range 50 {
			require.NoError(b, move(m, 1000+id))
		}
		b.await("only the foreign marker is left", func() bool { return b.markers() == 1 })
		require.NoError(b, open.Rollback())

		b.moveAll(m, 100)
		b.await("only the foreign marker is left", func() bool { return b.markers() == 1 })
		require.Empty(b, m.Health(b.Context()).Problems)
	})
}

func TestMarkersInAnySession(t *testing.T) {
	eachBank(t, func(b *bank) {
		b.createMarkers()
		b.exec(b.pg, "CREATE ROLE tenant")
		defer b.exec(b.pg, "DROP ROLE tenant")
		pg, my := b.names()
		b.sources[my[0]-'a'].DSN += "&autocommit=0&completion_type=1&sql_select_limit=1"
		m := b.open(b.config(""), b.poolsWith(withMarkers))
		for id, statement := range []string{"SET LOCAL search_path = pg_catalog", "SET LOCAL ROLE tenant"} {
			require.NoError(b, m.Run(b.Context(), func(_ context.Context, tx *sqltx.Tx) error {
				if err := book(tx, id); err != nil {
					return err
				}
				_, err := tx.DB[pg].Exec(statement)
				return err
			}))
		}
		idle := func(context.Context, *sqltx.Tx) error { return nil }
		require.NoError(b, m.RunTx(b.Context(), sql.TxOptions{ReadOnly: true}, idle))
		b.await("the markers are deleted", func() bool { return b.markers() == 0 })
		require.Empty(b, b.audit(outcomes{0: true, 1: true}))
	})
}

// Markers are written, read and deleted under each setting, and the application's
// sessions keep it.
func TestMarkersUnderSettingsOfMySQL(t *testing.T) {
	for _, c := range []struct{ settings, table, kept string }{
		{settings: "&sql_safe_updates=1", kept: "@@sql_safe_updates"},
		{settings: "&sql_safe_updates=1&sql_select_limit=1000&max_join_size=1000000", kept: "@@sql_safe_updates"}, // mysql --safe-updates
		{settings: "&max_join_size=50", kept: "NOT @@sql_big_selects"},
		{settings: "&charset=utf8mb4&collation=utf8mb4_unicode_ci"},
		{settings: "&charset=latin1"},
		{table: " CHARACTER SET latin1"},
		{table: " CHARACTER SET ascii COLLATE ascii_bin"},
		{table: " COLLATE utf8mb4_unicode_ci"},
		{settings: "&sql_mode='ANSI,TRADITIONAL,NO_BACKSLASH_ESCAPES'"},
	} {
		t.Run(c.settings+c.table, func(t *testing.T) {
			b := newBank(t)
			b.createMarkers()
			b.exec(b.my, "DROP TABLE "+markerTable, markerSchema+c.table)
			b.sources[1].DSN += c.settings
			// A deletion that scanned the table would wait for this row.
			open, err := b.my.Begin()
			require.NoError(t, err)
			defer func() { _ = open.Rollback() }() // for a test that fails
			_, err = open.Exec("INSERT INTO " + markerTable + " VALUES ('the last')")
			require.NoError(t, err)

			pools := b.poolsWith(withMarkers)
			pools["b"].SetMaxOpenConns(1)
			m := b.open(b.config(""), pools)
			for id := range 100 {
				require.NoError(t, move(m, id))
			}
			b.await("the markers are deleted", func() bool { return b.markers() == 0 })
			require.Empty(t, m.Health(t.Context()).Problems)
			if c.kept != "" {
				require.Equal(t, []int{1}, b.ints(pools["b"], "SELECT "+c.kept))
			}
		})
	}
}

// A table that outlasts a rollback, or not a crash, would be false evidence. So
// would a column that pads its values. With another key, InnoDB would make recovery
// wait for the branches that it has to finish.
func TestUnsuitableMarkerTables(t *testing.T) {
	b := newBank(t)
	for _, c := range []struct {
		db     *sql.DB
		create string
	}{
		{b.pg, "CREATE UNLOGGED TABLE tenet_markers (branch VARCHAR(64) PRIMARY KEY)"},
		{b.pg, "CREATE TABLE tenet_markers (id INT)"},
		{b.pg, "CREATE TABLE tenet_markers (branch CHAR(64) PRIMARY KEY)"},
		{b.pg, "CREATE TABLE tenet_markers (branch VARCHAR(60) PRIMARY KEY)"},
		{b.pg, "CREATE TABLE tenet_markers (branch VARCHAR(64) PRIMARY KEY, id INT NOT NULL)"},
		{b.my, "CREATE TABLE tenet_markers (branch BINARY(64) PRIMARY KEY)"},
		{b.my, "CREATE TABLE tenet_markers (branch VARCHAR(60) PRIMARY KEY)"},
		{b.my, "CREATE TABLE tenet_markers (id INT AUTO_INCREMENT PRIMARY KEY, branch VARCHAR(64) UNIQUE)"},
		{b.my, markerSchema + " ENGINE = MyISAM"},
		{b.my, "CREATE TABLE tenet_markers (branch VARCHAR(64))"},
	} {
		b.createMarkers()
		b.exec(c.db, "DROP TABLE "+markerTable, c.create)
		require.ErrorContains(t, b.refusal(b.poolsWith(withMarkers)), "run "+markerSchema, c.create)
	}
}

// The pool behaves like the driver's own outside of Run.
func TestPoolOfOpenDB(t *testing.T) {
	b := newBank(t)
	pools := b.pools(nil)
	for _, db := range pools {
		db.SetMaxOpenConns(1) // recovery needs none of them
	}
	require.NoError(t, move(b.open(b.config(""), pools), 1))

	for _, db := range pools {
		tx, err := db.BeginTx(t.Context(), &sql.TxOptions{ReadOnly: true})
		require.NoError(t, err)
		_, err = tx.Exec("DELETE FROM journal")
		require.Regexp(t, "(?i)read.only", errors.Join(err, tx.Rollback()))
	}
	var length int
	require.NoError(t, pools["a"].QueryRow("SELECT cardinality($1::int[])", []int{1, 2}).Scan(&length))
	require.Equal(t, 2, length, "the driver converts the arguments")
	conn, err := pools["a"].Conn(t.Context())
	require.NoError(t, err)
	require.NoError(t, conn.Raw(func(raw any) error {
		require.IsType(t, &stdlib.Conn{}, raw.(interface{ Unwrap() driver.Conn }).Unwrap())
		return nil
	}))
	require.NoError(t, conn.Close())
	require.Empty(t, b.audit(outcomes{1: true}))
}

func TestOpenNamesWhatAFailoverOfPostgresNeeds(t *testing.T) {
	needServers(t)
	primary := own(t)(sqlserver.Postgres("pgx", "max_prepared_transactions=100"))
	b := newBankAt(t, direct(primary), direct(mariadb))
	b.exec(b.pg, "CREATE USER app PASSWORD 'app'", "GRANT ALL ON accounts, journal TO app", "GRANT pg_read_all_stats TO app",
		"REVOKE EXECUTE ON FUNCTION pg_logical_emit_message(boolean, text, text) FROM PUBLIC")
	b.sources[0] = asApp(b.sources[0])
	running := b.open(b.config("running"), b.pools(nil))
	require.NoError(t, move(running, 1))
	require.Empty(t, running.Health(t.Context()).Problems)

	own(t)(primary.Standby())
	b.await("the standby is connected", func() bool {
		return b.ints(b.pg, "SELECT 1 FROM pg_stat_replication WHERE application_name = 'walreceiver'") != nil
	})
	require.ErrorContains(t, b.refusal(b.pools(nil)), "synchronous_standby_names is empty")
	require.NoError(t, b.refusal(b.poolsWith(sqltx.Options{NoFailover: true})))
	b.expectProblem(running, "synchronous_standby_names is empty")
	require.NoError(t, move(running, 2), "adding a standby is no outage")

	b.exec(b.pg, "ALTER USER app SET synchronous_commit = local", "ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()")
	b.await("the standby is synchronous", func() bool { return b.ints(b.pg, "SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'") != nil })
	require.ErrorContains(t, b.refusal(b.pools(nil)), "synchronous_commit is local")
	b.expectProblem(running, "grant EXECUTE on pg_logical_emit_message")
}
