package sqltx

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"strings"
	"time"
)

// KILL takes no condition, and can arrive after the session has finished its
// branch. The session must then have no other user. So recovery kills only
// after it has seen the branch prepared for killAfter, and the owner closes a
// session whose branch was prepared for retireAfter.
const (
	retireAfter = time.Second
	killAfter   = 2 * retireAfter
)

// reusable also reads the wall clock, since the monotonic one can stop while
// the machine is suspended.
func (*mysql) reusable(preparing time.Time) bool {
	return max(time.Since(preparing), time.Since(preparing.Round(0))) < retireAfter
}

// sightings bounds from below how long branches have been prepared.
type sightings struct {
	first map[xid]time.Time // the end of the first listing with each branch
	last  time.Time         // the start of the last listing
}

func (s *sightings) note(xids []xid, start, end time.Time) {
	first := make(map[xid]time.Time, len(xids))
	for _, x := range xids {
		first[x] = cmp.Or(s.first[x], end)
	}
	s.first, s.last = first, start
}

func (s *sightings) overdue(x xid) bool {
	first, listed := s.first[x]
	return listed && s.last.Sub(first) >= killAfter
}

// A session is the server's side of a connection.
type session struct {
	name   string // CONNECTION_ID-NONCE
	server string
	origin string
}

func (x xid) connectionID() string {
	id, _, _ := strings.Cut(x.session, "-")
	return id
}

// session caches the results of nameSession.
func (m *mysql) session(ctx context.Context, conn *sql.Conn) (session, error) {
	return m.sessions.get(conn, func() (session, error) { return m.nameSession(ctx, conn) })
}

// nameSession takes a user lock with the session's name, for the rest of the
// session. The name has a nonce, since a restarted server reuses connection IDs.
func (m *mysql) nameSession(ctx context.Context, conn *sql.Conn) (s session, err error) {
	err = exec(ctx, conn, "SET @tenet_session = COALESCE(@tenet_session, CONCAT(CONNECTION_ID(), '-"+rand.Text()+"'))")
	if err == nil {
		query := "SELECT @tenet_session, GET_LOCK(@tenet_session, 0), " + mysqlServer + ", " + m.origin()
		err = conn.QueryRowContext(ctx, query).Scan(&s.name, new(int), &s.server, &s.origin)
	}
	return s, err
}

// isAlive reports whether the session that began a branch still exists.
func isAlive(ctx context.Context, conn *sql.Conn, x xid) (bool, error) {
	var holder sql.Null[uint64]
	if err := conn.QueryRowContext(ctx, "SELECT IS_USED_LOCK(?)", x.session).Scan(&holder); err != nil {
		return false, err
	}
	return holder.Valid && fmt.Sprint(holder.V) == x.connectionID(), nil // any session can take a free lock
}

// kill ends a session for which isAlive has held, so its ID is a number.
func kill(ctx context.Context, conn *sql.Conn, x xid) error {
	if err := exec(ctx, conn, "KILL CONNECTION "+x.connectionID()); err != nil {
		return fmt.Errorf("end session %s, which holds the branch: %w", x.connectionID(), err)
	}
	return nil
}

// killIdle is kill for a session that may be preparing or finishing its branch.
//
// In MariaDB, one session waits for the replica on behalf of a whole group of
// commits. If it is killed, the others are acknowledged without the replica.
func killIdle(ctx context.Context, conn *sql.Conn, x xid) error {
	query := "SELECT COUNT(*) FROM information_schema.processlist WHERE command = 'Query' AND id = " + x.connectionID()
	var busy int
	if err := conn.QueryRowContext(ctx, query).Scan(&busy); err != nil {
		return err
	}
	if busy > 0 {
		return fmt.Errorf("session %s is still preparing or finishing the branch, and may be waiting for a replica", x.connectionID())
	}
	return kill(ctx, conn, x)
}

// To cancel a statement, the driver only closes its socket. The server does not
// notice that while the statement runs or waits for a lock.
func (*mysql) leavesSessions() bool { return true }

// terminate ends a session whose connection this process has closed. Nobody else
// can be using it.
func (*mysql) terminate(ctx context.Context, conn *sql.Conn, x xid, isPreparing bool) error {
	alive, err := isAlive(ctx, conn, x)
	if err != nil || !alive {
		return err
	}
	if isPreparing {
		return killIdle(ctx, conn, x)
	}
	return kill(ctx, conn, x)
}

// adopt ends the branch's session, which outlives a lost or frozen client by
// hours, and fails until InnoDB has detached the branch from it.
//
// MariaDB releases the XID of a closing session before InnoDB releases its
// transaction. In between, XA COMMIT succeeds and commits nothing: the branch
// keeps its locks, and XA RECOVER omits it until the server restarts. That was
// seen in version 10.11.
func (m *mysql) adopt(ctx context.Context, conn *sql.Conn, x xid) error {
	alive, err := isAlive(ctx, conn, x)
	if err != nil {
		return err
	}
	id := x.connectionID()
	if alive {
		if !m.sightings.overdue(x) {
			return fmt.Errorf("session %s holds the branch: recovery ends it after %v", id, killAfter)
		}
		if err := killIdle(ctx, conn, x); err != nil {
			return err
		}
	}
	status, err := innodbStatus(ctx, conn)
	if err == nil && mayHoldPrepared(status, id) {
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
	return isIncomplete(status)
}

func isIncomplete(status string) bool {
	return strings.Contains(status, "... truncated...\n") || !strings.Contains(status, "END OF INNODB MONITOR OUTPUT")
}
