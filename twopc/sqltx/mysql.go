package sqltx

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"reflect"
	"strings"
	"sync"
)

const (
	formatID    = 0x544e54 // "TNT"
	maxSessions = 512
)

// mysql is the dialect of MySQL and MariaDB. A prepared XA branch can stay
// attached to its session, so its qualifier names that session: see adopt.
type mysql struct {
	mu       sync.Mutex
	sessions map[any]string // a cache of names, by driver connection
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
	err = conn.QueryRowContext(ctx, "SELECT @@max_connections").Scan(&connections)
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

// session caches the results of nameSession.
func (m *mysql) session(ctx context.Context, conn *sql.Conn) (string, error) {
	var key any
	if err := conn.Raw(func(raw any) error { key = raw; return nil }); err != nil {
		return "", err
	}
	if !reflect.ValueOf(key).Comparable() {
		return nameSession(ctx, conn)
	}
	m.mu.Lock()
	name, cached := m.sessions[key]
	m.mu.Unlock()
	if cached {
		return name, nil
	}
	name, err := nameSession(ctx, conn)
	if err != nil {
		return "", err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.sessions) == maxSessions {
		clear(m.sessions) // a pool does not report which connections it closes
	}
	m.sessions[key] = name
	return name, nil
}

// nameSession returns CONNECTION_ID-NONCE, and takes a user lock of that name
// for the rest of the session. A restarted server reuses connection IDs.
func nameSession(ctx context.Context, conn *sql.Conn) (name string, err error) {
	err = exec(ctx, conn, "SET @tenet_session = COALESCE(@tenet_session, CONCAT(CONNECTION_ID(), '-"+rand.Text()+"'))")
	if err == nil {
		err = conn.QueryRowContext(ctx, "SELECT @tenet_session, GET_LOCK(@tenet_session, 0)").Scan(&name, new(int))
	}
	return name, err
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

func (*mysql) prepared(ctx context.Context, conn *sql.Conn) (xids []xid, err error) {
	var format int64
	var split uint
	var data string
	err = forEachRow(ctx, conn, "XA RECOVER", []any{&format, &split, new(int), &data}, func() {
		if format == formatID && split <= uint(len(data)) {
			xids = append(xids, xid{data[:split], data[split:]})
		}
	})
	return xids, err
}

// adopt ends the branch's session, which outlives a lost or frozen client by
// hours, and fails until InnoDB has detached the branch from it.
//
// MariaDB releases the XID of a closing session before InnoDB releases its
// transaction. In between, XA COMMIT succeeds and commits nothing: the branch
// keeps its locks, and XA RECOVER omits it until the server restarts.
func (*mysql) adopt(ctx context.Context, conn *sql.Conn, x xid) error {
	var holder sql.Null[uint64]
	if err := conn.QueryRowContext(ctx, "SELECT IS_USED_LOCK(?)", x.session).Scan(&holder); err != nil {
		return err
	}
	if holder.Valid {
		if err := exec(ctx, conn, fmt.Sprint("KILL CONNECTION ", holder.V)); err != nil {
			return fmt.Errorf("end session %d, which holds the branch: %w", holder.V, err)
		}
	}
	status, err := innodbStatus(ctx, conn)
	if id, _, _ := strings.Cut(x.session, "-"); err == nil && mayHoldPrepared(status, id) {
		return fmt.Errorf("the branch may still be attached to session %s: see SHOW ENGINE INNODB STATUS", id)
	}
	return err
}

// innodbStatus is current, unlike information_schema.innodb_trx.
func innodbStatus(ctx context.Context, conn *sql.Conn) (status string, err error) {
	err = conn.QueryRowContext(ctx, "SHOW ENGINE INNODB STATUS").Scan(new(any), new(any), &status)
	return status, err
}

// mayHoldPrepared reports whether InnoDB's status shows a prepared transaction
// of a connection, or is incomplete.
func mayHoldPrepared(status, connectionID string) bool {
	for _, transaction := range strings.Split(status, "\n---TRANSACTION ")[1:] {
		state, details, _ := strings.Cut(transaction, "\n")
		if strings.Contains(state, "(PREPARED)") && strings.Contains(details, " thread id "+connectionID+",") {
			return true
		}
	}
	return strings.Contains(status, "... truncated...\n") || !strings.Contains(status, "END OF INNODB MONITOR OUTPUT")
}
