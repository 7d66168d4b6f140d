package sqltx

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

const formatID = 0x544e54 // "TNT"

// mysql is the dialect of MySQL and MariaDB. A prepared XA branch can stay
// attached to its session, so its qualifier names that session: see adopt.
type mysql struct {
	sightings sightings // guarded by database.reserve

	mu       sync.Mutex
	sessions map[any]string // a cache of names, by driver connection
}

func newMySQL(version string) (dialect, error) {
	oldest := []int{5, 7, 7}
	if strings.Contains(version, "MariaDB") {
		oldest = []int{10, 5, 2}
	}
	v := make([]int, 3)
	if _, err := fmt.Sscanf(version, "%d.%d.%d", &v[0], &v[1], &v[2]); err != nil {
		return nil, fmt.Errorf("%w: unsupported server %q: use PostgreSQL, MySQL or MariaDB", errUnsuitable, version)
	}
	if slices.Compare(v, oldest) < 0 {
		return nil, fmt.Errorf("%w: version %s rolls back a prepared branch when its client disconnects: upgrade to %d.%d.%d or later",
			errUnsuitable, version, oldest[0], oldest[1], oldest[2])
	}
	return &mysql{sessions: map[any]string{}}, nil
}

// quote returns literals that do not depend on sql_mode.
func (*mysql) quote(x xid) string {
	return fmt.Sprintf("X'%x',X'%x',%d", x.branch, x.session, formatID)
}

func (m *mysql) capacity(ctx context.Context, conn *sql.Conn) (int, error) {
	_, err := m.prepared(ctx, conn)
	if err == nil {
		_, err = innodbStatus(ctx, conn)
	}
	if err != nil && conn.PingContext(ctx) == nil {
		return 0, fmt.Errorf("%w: %w: grant PROCESS, and on MySQL also XA_RECOVER_ADMIN", errUnsuitable, err)
	}
	if err != nil {
		return 0, err
	}
	var connections int
	var readOnly string // a number or a word, depending on the version
	err = conn.QueryRowContext(ctx, "SELECT @@max_connections, @@read_only").Scan(&connections, &readOnly)
	if err == nil && readOnly != "0" && readOnly != "OFF" { // a branch that a replica lacks would be taken for finished
		return 0, fmt.Errorf("%w: the server is read-only: connect to the primary", errUnsuitable)
	}
	return connections / 2, err
}

func (m *mysql) begin(ctx context.Context, conn *sql.Conn, branch string) (xid, error) {
	session, err := m.session(ctx, conn)
	if err != nil {
		return xid{}, err
	}
	x := xid{branch, session}
	return x, exec(ctx, conn, "XA START "+m.quote(x))
}

// Inside an XA branch, the server refuses COMMIT, ROLLBACK and DDL.
func (*mysql) endsTransaction(string) bool { return false }

func (m *mysql) rollback(ctx context.Context, conn *sql.Conn, x xid) error {
	_ = exec(ctx, conn, "XA END "+m.quote(x)) // it fails after a deadlock
	return m.finish(ctx, conn, x, rollback)
}

func (m *mysql) prepare(ctx context.Context, conn *sql.Conn, x xid) error {
	id := m.quote(x)
	return exec(ctx, conn, "XA END "+id, "XA PREPARE "+id)
}

func (m *mysql) finish(ctx context.Context, conn *sql.Conn, x xid, v verb) error {
	return exec(ctx, conn, "XA "+string(v)+" "+m.quote(x))
}

func (m *mysql) prepared(ctx context.Context, conn *sql.Conn) (xids []xid, err error) {
	var format int64
	var split uint
	var data string
	start := time.Now()
	err = forEachRow(ctx, conn, "XA RECOVER", []any{&format, &split, new(int), &data}, func() {
		if format == formatID && split <= uint(len(data)) {
			xids = append(xids, xid{data[:split], data[split:]})
		}
	})
	if err == nil {
		m.sightings.note(xids, start, time.Now())
	}
	return xids, err
}
