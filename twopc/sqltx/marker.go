package sqltx

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A marker is a row with the ID of a branch, which that branch inserts. So the
// row exists wherever the branch has committed, and nowhere else.

const (
	defaultMarkerTable = "tenet_markers"
	markerColumns      = "(branch VARCHAR(64) PRIMARY KEY)"

	maxListedMarkers = 10_000
	// maxDeletedMarkers limits one statement. In MySQL and MariaDB, a longer one
	// costs more for each row.
	maxDeletedMarkers = 100
	// maxMarker is the length of the longest branch ID, plus the sign of writeNothing.
	maxMarker = 63
)

var validMarkerTable = regexp.MustCompile(`^([A-Za-z_]\w{0,62}\.)?[A-Za-z_]\w{0,62}$`)

// The isolation levels of the transactions on markers. They do not depend on the
// session's default, under which a read might wait for a prepared branch.
const (
	repeatableRead  = "REPEATABLE READ"
	readCommitted   = "READ COMMITTED"
	readUncommitted = "READ UNCOMMITTED"
)

// A branch ID needs no escaping in any dialect.
func quoteIDs(ids ...string) string { return "('" + strings.Join(ids, "', '") + "')" }

func (d *database) insertMarker(id string) string {
	return "INSERT INTO " + d.markers + " (branch) VALUES " + quoteIDs(id)
}

// setUpMarkers creates the marker table if one is needed, and fails if it cannot serve.
func (d *database) setUpMarkers(ctx context.Context, conn *sql.Conn) error {
	name := d.options.MarkerTable
	if name == "" && !d.dialect.keepsOutcomes() {
		name = defaultMarkerTable
	}
	if name == "" || d.onlyLists {
		return nil
	}
	d.markerTable = name
	err := d.findMarkers(ctx, conn)
	if errors.Is(err, errNoTable) {
		// The creation also fails if another node is first, so the search decides.
		creation := exec(ctx, conn, d.dialect.createMarkers(name))
		err = d.findMarkers(ctx, conn)
		if err != nil && creation != nil {
			err = creation
		}
	}
	if err == nil {
		err = d.dialect.transact(ctx, conn, d.dialect.writeLevel(), rollback, func() error { return d.tryMarkers(ctx, conn) })
	}
	if err != nil && conn.PingContext(ctx) == nil {
		return fmt.Errorf("%w: the table for markers: %w: run CREATE TABLE %s %s, and grant SELECT, INSERT and DELETE on it, "+
			"or name another as schema.table in Options.MarkerTable", errUnsuitable, err, name, markerColumns)
	}
	return err
}

var errNoTable = errors.New("no such table is visible, or it is not durable and transactional, or branch is not its primary key")

// findMarkers sets d.markers.
func (d *database) findMarkers(ctx context.Context, conn *sql.Conn) error {
	err := d.dialect.transact(ctx, conn, readCommitted, rollback, func() (err error) {
		d.markers, err = d.dialect.findTable(ctx, conn, d.markerTable)
		return err
	})
	if errors.Is(err, sql.ErrNoRows) {
		return errNoTable
	}
	return err
}

// tryMarkers inserts, lists and deletes a short and a long marker. A column that
// pads or cuts them would hide commits, and keep its rows forever.
func (d *database) tryMarkers(ctx context.Context, conn *sql.Conn) error {
	short := "+" + rand.Text()
	long := short + strings.Repeat("0", maxMarker-len(short))
	if err := exec(ctx, conn, d.insertMarker(short), d.insertMarker(long)); err != nil {
		return err
	}
	listed, err := d.listMarkers(ctx, conn, short)
	if err != nil {
		return err
	}
	if !slices.Contains(listed, short) || !slices.Contains(listed, long) {
		return errors.New("it does not return the values that were inserted")
	}
	return exec(ctx, conn, d.dialect.deleteMarkers(d.markers, short, long))
}

func (d *database) listMarkers(ctx context.Context, conn *sql.Conn, prefix string) (ids []string, _ error) {
	var id string
	query := fmt.Sprintf("SELECT branch FROM %s WHERE branch LIKE '%s%%' LIMIT %d", d.markers, prefix, maxListedMarkers)
	err := forEachRow(ctx, conn, query, []any{&id}, func() { ids = append(ids, id) })
	return ids, err
}

// readMarker returns nil if an unlisted branch has committed, and errLost if it
// has not.
func (d *database) readMarker(ctx context.Context, conn *sql.Conn, id string) error {
	count := func(level string) (n int, err error) {
		err = d.dialect.transact(ctx, conn, level, rollback, func() error {
			query := "SELECT COUNT(*) FROM " + d.markers + " WHERE branch IN " + quoteIDs(id)
			return conn.QueryRowContext(ctx, query).Scan(&n)
		})
		return n, err
	}
	if n, err := count(readCommitted); err != nil || n > 0 {
		return err
	}
	// MariaDB can stop listing a branch before InnoDB has committed it.
	n, err := count(readUncommitted)
	switch {
	case err != nil:
		return err
	case n > 0:
		return errors.New("the branch is not prepared, but its marker is not committed yet")
	}
	return fmt.Errorf("%w: table %s lacks its marker", errLost, d.markerTable)
}

// writeNothing commits a transaction that replicas must receive, and that leaves
// no row.
func (d *database) writeNothing(ctx context.Context, conn *sql.Conn, id string) error {
	key := "+" + id
	return d.dialect.transact(ctx, conn, d.dialect.writeLevel(), commit, func() error {
		return exec(ctx, conn, d.insertMarker(key), d.dialect.deleteMarkers(d.markers, key))
	})
}

// UsesMarkers is an optional method of a coordinator.Resource. It reports false
// until a check has succeeded. Recovery reports the reason meanwhile.
func (d *database) UsesMarkers() bool { return d.probed.Load() && d.markers != "" }

// Markers is an optional method of a coordinator.Resource.
func (d *database) Markers(ctx context.Context, prefix string) (ids []string, _ error) {
	if !d.UsesMarkers() {
		return nil, nil
	}
	err := d.withSlot(ctx, func(conn *sql.Conn) error {
		return d.dialect.transact(ctx, conn, readCommitted, rollback, func() (err error) {
			ids, err = d.listMarkers(ctx, conn, prefix)
			return err
		})
	})
	return ids, err
}

// DeleteMarkers is an optional method of a coordinator.Resource.
func (d *database) DeleteMarkers(ctx context.Context, ids []string) error {
	slices.Sort(ids) // so that two nodes do not deadlock
	return d.withSlot(ctx, func(conn *sql.Conn) error {
		return d.dialect.transact(ctx, conn, d.dialect.writeLevel(), commit, func() error {
			for part := range slices.Chunk(ids, maxDeletedMarkers) {
				if err := exec(ctx, conn, d.dialect.deleteMarkers(d.markers, part...)); err != nil {
					return err
				}
			}
			return nil
		})
	})
}

// withSlot calls f with a connection that counts as a branch's. So a wait for a
// replica does not block recovery.
func (d *database) withSlot(ctx context.Context, f func(*sql.Conn) error) error {
	if err := d.takeSlot(ctx); err != nil {
		return err
	}
	defer func() { <-d.slots }()
	conn, err := connect(ctx, d.pool, func(conn *sql.Conn) error { return conn.PingContext(ctx) })
	if err != nil {
		return err
	}
	if err := f(conn); err != nil {
		discard(conn)
		return err
	}
	_ = conn.Close() // it fails only if conn is closed
	return nil
}
