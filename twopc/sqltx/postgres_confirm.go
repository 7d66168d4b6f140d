package sqltx

import (
	"context"
	"database/sql"
	"fmt"
)

// The timeline and the position of the server's write-ahead log.
const (
	currentTimeline = "('x' || left(pg_walfile_name(pg_current_wal_insert_lsn()), 8))::bit(32)::int"
	currentPosition = "pg_current_wal_insert_lsn()"
)

// The functions that give evidence. An administrator may have revoked them, and
// two-phase commit does not need them.
const (
	statusFunctions  = postgresServer + ", txid_status(txid_current()), txid_snapshot_xmax(txid_current_snapshot())"
	historyFunctions = currentTimeline + ", pg_last_wal_replay_lsn(), pg_last_xact_replay_timestamp()"
)

// allows reports whether the server executes a query for these columns. It fails
// only with the connection.
func allows(ctx context.Context, conn *sql.Conn, columns string) (bool, error) {
	if forEachRow(ctx, conn, "SELECT ROW("+columns+")::text", []any{new(any)}, func() {}) != nil {
		return false, conn.PingContext(ctx)
	}
	return true, nil
}

func (p *postgres) serverColumn() string {
	if !p.hasStatus {
		return "'unknown'"
	}
	return postgresServer
}

func (p *postgres) numberColumn() string {
	if !p.hasStatus {
		return "0"
	}
	return "txid_current()"
}

func (p *postgres) timelineColumn() string {
	if !p.hasHistory {
		return "0"
	}
	return currentTimeline
}

func (p *postgres) positionColumn() string {
	if !p.hasHistory {
		return "''"
	}
	return currentPosition
}

func (p *postgres) keepsOutcomes() bool { return p.hasHistory }

func (p *postgres) outcome(ctx context.Context, conn *sql.Conn, r receipt, s server) error {
	if r.number == 0 || !p.hasStatus {
		return cannotTell("its transaction ID is unknown")
	}
	if !p.hasHistory {
		r.position = "" // another node may have had the privileges
	}
	if err := checkHistory(ctx, conn, r); err != nil {
		return err
	}
	// txid_status fails for a number that the server has not assigned yet.
	query := fmt.Sprintf("SELECT CASE WHEN %[1]d >= txid_snapshot_xmax(txid_current_snapshot()) "+
		"THEN 'unknown' ELSE txid_status(%[1]d) END", r.number)
	var status sql.NullString // null if it is too old
	if err := conn.QueryRowContext(ctx, query).Scan(&status); err != nil {
		return err
	}
	switch status.String {
	case "aborted", "unknown":
		return fmt.Errorf("%w: the server has transaction %d as %s", errLost, r.number, status.String)
	case "in progress":
		return fmt.Errorf("transaction %d is not prepared, but still in progress", r.number)
	case "":
		return cannotTell("the server has forgotten the status of its transaction")
	}
	if r.position == "" && r.origin != s.origin {
		return cannotTell("a restart cannot be told from a failover")
	}
	return nil
}

func (*postgres) awaitReplicas(ctx context.Context, conn *sql.Conn, _ receipt, _ func() error) error {
	// Without standbys, the user needs no privilege for awaitStandbys.
	var names string
	err := conn.QueryRowContext(ctx, "SELECT current_setting('synchronous_standby_names')").Scan(&names)
	if err != nil || names == "" {
		return err
	}
	return awaitStandbys(ctx, conn)
}

// A history is how a server came by its data, compared with a receipt.
type history struct {
	server   string
	timeline int64
	// promoted means that the server has been a standby since its start.
	promoted bool
	// fallsShort means that its replay of the log ended before the receipt's position.
	fallsShort bool
}

// checkHistory returns nil if the transaction ID of a receipt means that
// transaction at this server. A standby that is promoted before it has received
// a transaction assigns its ID to another one.
//
// The receipt's timeline is that of the last server that has prepared or listed
// the branch. A promotion skips a number if the archive has the history file of
// an earlier one, and the check then fails. Two standbys that are promoted
// without a shared archive can get the same number, which passes for a restart.
func checkHistory(ctx context.Context, conn *sql.Conn, r receipt) error {
	if r.position == "" {
		return nil // outcome then trusts only the server that has prepared the branch
	}
	query := "SELECT " + postgresServer + ", " + currentTimeline + ", pg_last_xact_replay_timestamp() IS NOT NULL, " +
		"COALESCE(pg_last_wal_replay_lsn() < " + literal(r.position) + ", false)"
	var h history
	if err := conn.QueryRowContext(ctx, query).Scan(&h.server, &h.timeline, &h.promoted, &h.fallsShort); err != nil {
		return err
	}
	return h.check(r)
}

func (h history) check(r receipt) error {
	switch {
	case h.server == r.origin:
		return nil
	case h.fallsShort:
		return fmt.Errorf("%w: the server has started without the log up to %s", errLost, r.position)
	case h.timeline == r.timeline:
		return nil // a restart
	case h.timeline == r.timeline+1 && h.promoted:
		return nil // the replay that has passed the position was of the receipt's timeline
	}
	// A second promotion, or a restart after the first, has replaced the end of that replay.
	return fmt.Errorf("%w, or has committed: the server is on timeline %d, and cannot show that it has transaction %d of timeline %d",
		errLost, h.timeline, r.number, r.timeline)
}
