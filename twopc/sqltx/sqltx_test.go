package sqltx

// The tests against real servers are in examples/transfer, with the drivers.

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/twopc/coordinator"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestEndsTransaction(t *testing.T) {
	for _, query := range []string{
		"commit", " END;", "abort", "ROLLBACK AND CHAIN", "prepare transaction 'x'", "SELECT 1;COMMIT;BEGIN",
		"/* a /* b */ */ commit", "-- a\rcommit", `SELECT '\'; COMMIT`, `SELECT a$b$; COMMIT`, `SELECT $1; END`,
		`SELECT E'\\'; END`, `SELECT date'\'; END`, "ROLLBACK /* TO */", "SELECT $a$ $$ $a$; END",
	} {
		require.True(t, new(postgres).endsTransaction(query), query)
	}
	for _, query := range []string{
		"", ";", "ROLLBACK WORK TO a", "PREPARE p AS SELECT 1", "SELECT CASE WHEN a THEN 1 END", `SELECT ';COMMIT', ";END"`,
		`SELECT E'''\';COMMIT'`, "DO $$ BEGIN NULL; END $$", "SELECT 1 -- ;COMMIT", "/* /* */ ;END */", "SELECT '", "/*", "$",
	} {
		require.False(t, new(postgres).endsTransaction(query), query)
	}
}

func FuzzQuotedIDsAreData(f *testing.F) {
	f.Add(`'; COMMIT; --`)
	f.Add(`\'; END; \`)
	f.Fuzz(func(t *testing.T, id string) {
		p := new(postgres)
		p.endsTransaction(id) // it must return
		literal := p.quote(xid{branch: id})
		n, _ := scan(literal + " tail")
		require.Len(t, literal, n)
		require.Regexp(t, `^X'[0-9a-f]*',X'[0-9a-f]*',\d+$`, new(mysql).quote(xid{id, id}))
	})
}

func TestMayHoldPrepared(t *testing.T) {
	const status = `
---TRANSACTION 31, ACTIVE (PREPARED) 0 sec recovered trx
---TRANSACTION 32, ACTIVE 0 sec
MariaDB thread id 7, OS thread handle 1
---TRANSACTION 33, ACTIVE (PREPARED) 0 sec
MariaDB thread id 71, OS thread handle 2
END OF INNODB MONITOR OUTPUT`
	require.True(t, mayHoldPrepared(status, "71"))
	require.False(t, mayHoldPrepared(status, "7"))
	require.True(t, mayHoldPrepared("... truncated...\n"+status, "7"))
	require.True(t, mayHoldPrepared(strings.TrimSuffix(status, "OUTPUT"), "7"))
}

func TestHistory(t *testing.T) {
	r := receipt{evidence: evidence{origin: "a", timeline: 3}}
	for h, isValid := range map[history]bool{
		{server: "a", timeline: 3}:                                   true,
		{server: "b", timeline: 3}:                                   true,
		{server: "b", timeline: 3, fallsShort: true}:                 false,
		{server: "b", timeline: 4, promoted: true}:                   true,
		{server: "b", timeline: 4, promoted: true, fallsShort: true}: false,
		{server: "b", timeline: 4}:                                   false,
		{server: "b", timeline: 5, promoted: true}:                   false,
		{server: "b", timeline: 2}:                                   false,
	} {
		require.Equal(t, !isValid, errors.Is(h.check(r), errLost), "%+v", h)
	}
}

// Other nodes have finished all branches but the oldest.
func TestReceiptsAreBounded(t *testing.T) {
	d := newTestDatabase(t, down{}, Options{})
	for i := range 2 * keptReceipts {
		d.setReceipt(strconv.Itoa(i), receipt{preparing: time.Unix(int64(i), 0)})
	}
	d.dropReceipts([]string{"0"})
	require.Len(t, d.receipts, 1+keptReceipts)
	require.Contains(t, d.receipts, "0")
	require.Contains(t, d.receipts, strconv.Itoa(keptReceipts))
}

// A call of Commit after dropReceipts leaves a receipt without evidence.
func TestALoggedReceiptReplacesAnEmptyOne(t *testing.T) {
	d := newTestDatabase(t, down{}, Options{})
	d.noteGone("id", server{id: "primary"})
	held := <-d.reserve // so that the call ends before it needs a server
	defer func() { d.reserve <- held }()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	logged := evidence{origin: "1", markerTable: "markers"}
	require.ErrorIs(t, d.CommitWithReceipt(ctx, "id", logged.String()), context.Canceled)
	require.Equal(t, logged, d.receipt("id").evidence)
}

func TestNoCommitIsAssumed(t *testing.T) {
	unmarked := receipt{evidence: evidence{origin: "a"}}
	for _, d := range []dialect{&mysql{}, &postgres{}} {
		require.False(t, d.keepsOutcomes())
		require.ErrorIs(t, d.outcome(t.Context(), nil, unmarked, server{origin: "a"}), errLost)
	}
}

// risky is a server that does not sync, and has an asynchronous replica.
type risky struct{ dialect }

func (risky) inspect(context.Context, *sql.Conn) (server, error) {
	return server{id: "a", unsynced: "unsynced", stalls: []string{"stalls"}}, nil
}

func (risky) failoverRisks(context.Context, *sql.Conn, server) ([]string, error) {
	return []string{"asynchronous"}, nil
}

func TestEachRiskNeedsItsOwnConsent(t *testing.T) {
	for options, refusal := range map[Options]string{
		{}:                                      "unsynced, .*AllowUnsynced.*; asynchronous, .*NoFailover",
		{NoFailover: true}:                      "safely: unsynced, [^;]*$",
		{AllowUnsynced: true}:                   "safely: asynchronous, [^;]*$",
		{NoFailover: true, AllowUnsynced: true}: "",
	} {
		d := newTestDatabase(t, down{}, options)
		d.dialect = risky{}
		s, err := d.inspect(t.Context(), nil)
		require.NoError(t, err)
		require.NoError(t, d.inspectReplicas(t.Context(), nil, s))
		d.probed.Store(true)

		err = d.admit(t.Context())
		if refusal == "" {
			require.NoError(t, err)
			require.Equal(t, []string{"stalls"}, d.knownRisks())
			continue
		}
		require.ErrorIs(t, err, errUnsuitable)
		require.Regexp(t, refusal, err)
	}
}

func TestIsListed(t *testing.T) {
	for names, want := range map[string]bool{
		"*": true, "b, ANY": true, `FIRST 1 ("any", b)`: true, "2(*)": true,
		"b": false, "ANY 1 (b, c)": false, `"b, any"`: false, `"b""any"`: false,
	} {
		require.Equal(t, want, isListed("any", names), names)
	}
}

func TestVersionRisks(t *testing.T) {
	require.Regexp(t, "upgrade to 8.0.30", versionRisks("8.0.29"))
	require.Empty(t, versionRisks("8.0.30"))
	require.Empty(t, versionRisks("10.11.6-MariaDB"))
}

func TestRisksOfReplication(t *testing.T) {
	safe := map[string]string{
		"log_bin": "ON", "sync_binlog": "1",
		"rpl_semi_sync_source_enabled": "ON", "rpl_semi_sync_source_wait_point": "AFTER_SYNC", "rpl_semi_sync_source_status": "ON",
		"rpl_semi_sync_source_timeout": "1000000000", "rpl_semi_sync_source_wait_no_replica": "ON",
	}
	risksWith := func(name, value string) []string {
		r := replication{}
		for name, value := range safe {
			r.set(strings.ToUpper(name), value)
		}
		r.set(name, value)
		return r.risks()
	}
	require.Empty(t, risksWith("log_bin", "ON"))
	for name, value := range map[string]string{
		"sync_binlog": "0", "rpl_semi_sync_source_enabled": "OFF", "rpl_semi_sync_source_status": "OFF",
		"rpl_semi_sync_source_wait_point": "AFTER_COMMIT", "rpl_semi_sync_source_timeout": "10000", "rpl_semi_sync_source_wait_no_replica": "OFF",
	} {
		risks := risksWith(name, value)
		require.Len(t, risks, 1, name)
		require.Contains(t, risks[0], name+" is "+value)
	}
	require.Regexp(t, "rpl_semi_sync_source_enabled is missing", replication{}.risks())
}

// The coordinator's log has these texts.
func TestEvidenceFormat(t *testing.T) {
	const stored = `"1798945200.5" "bank.markers" false 731 2 "0/1A2B3C4"`
	e := evidence{origin: "1798945200.5", markerTable: "bank.markers", number: 731, timeline: 2, position: "0/1A2B3C4"}
	require.Equal(t, stored, e.String())
	require.Equal(t, e, parseEvidence(stored))
	require.Equal(t, e, parseEvidence(stored+" later"))
	require.Zero(t, parseEvidence(stored[:20]))
}

func TestRequiredStandbys(t *testing.T) {
	for names, want := range map[string]int{"*": 1, "a, b": 1, "any2": 1, "2 (a, b)": 2, "FIRST 3(*)": 3, " any 2 (a, b, c)": 2} {
		require.Equal(t, want, requiredStandbys(names), names)
	}
}

func TestVersions(t *testing.T) {
	for version, suitable := range map[string]bool{
		"5.7.7-log": true, "8.4.0": true, "10.5.2-MariaDB": true, "10.11.6-MariaDB-0+deb12u1": true,
		"5.6.51": false, "10.4.34-MariaDB": false, "CockroachDB CCL v23.1.0": false, "": false,
	} {
		_, err := newMySQL(version)
		require.Equal(t, !suitable, errors.Is(err, errUnsuitable), version)
	}
}

func TestSightings(t *testing.T) {
	at := func(n time.Duration) time.Time { return time.Unix(0, 0).Add(n * killAfter) }
	var s sightings
	x, y := xid{branch: "x"}, xid{branch: "y"}
	s.note([]xid{x}, at(0), at(1))
	s.note([]xid{x}, at(1), at(2))
	require.False(t, s.overdue(x), "slow listings prove nothing")
	s.note([]xid{x, y}, at(2), at(2))
	require.True(t, s.overdue(x))
	require.False(t, s.overdue(y))
	s.note([]xid{y}, at(3), at(3))
	require.False(t, s.overdue(x), "it is finished")
}

var errDown = errors.New("the server is down")

type down struct{ driver.Connector }

func (down) Driver() driver.Driver { return nil }

func (down) Connect(context.Context) (driver.Conn, error) { return nil, errDown }

func newTestDatabase(t *testing.T, c driver.Connector, options Options) *database {
	pool := OpenDB(struct{ driver.Connector }{c}, options)
	d := newDatabase(pool, pool.Driver().(*connector))
	t.Cleanup(func() {
		d.close()
		require.NoError(t, pool.Close())
	})
	return d
}

func TestOpen(t *testing.T) {
	db := OpenDB(down{}, Options{})
	defer func() { require.NoError(t, db.Close()) }()
	config := coordinator.Config{Dir: t.TempDir(), Resources: map[string]coordinator.Resource{"a": newTestDatabase(t, down{}, Options{})}}
	_, err := Open(t.Context(), config, map[string]*sql.DB{"a": db, "b": db, "c": nil})
	require.Regexp(t, `"a" is also in.*\n.*"b" shares.*\n.*"c" is nil`, err)

	foreign := sql.OpenDB(down{})
	_, err = Open(t.Context(), config, map[string]*sql.DB{"b": foreign})
	require.ErrorContains(t, err, "open it with sqltx.OpenDB")
	require.NoError(t, foreign.Close())

	misnamed := OpenDB(down{}, Options{MarkerTable: "my markers"})
	_, err = Open(t.Context(), config, map[string]*sql.DB{"b": misnamed})
	require.ErrorContains(t, err, `invalid MarkerTable "my markers"`)
	require.NoError(t, misnamed.Close())

	m, err := Open(t.Context(), config, map[string]*sql.DB{"b": db})
	require.NoError(t, err, "a server may be down")
	require.Len(t, config.Resources, 1)
	err = m.Run(t.Context(), nil)
	require.ErrorIs(t, err, coordinator.ErrAborted)
	require.ErrorIs(t, err, errDown)
	require.ErrorContains(t, m.Run(t.Context(), nil, "x"), `unknown database "x"`)
	require.NoError(t, m.Shutdown(t.Context()))
	require.Empty(t, m.databases["b"].branches)
}
