package sqltx

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"strconv"
)

// awaitStandbys returns nil once all that the server has logged so far is as
// durable as its settings promise.
//
// The success of COMMIT PREPARED does not show that. A cancel request or
// statement_timeout ends its wait for a synchronous standby with only a
// warning, and the commit stays local. So awaitStandbys commits a later write,
// whose wait statement_timeout does not end, and then reads the standbys'
// progress.
func awaitStandbys(ctx context.Context, conn *sql.Conn) error {
	// A logical message is a write that needs neither a table nor a privilege.
	const write = "SELECT pg_logical_emit_message(true, 'tenet', '')::text, " +
		"current_setting('synchronous_standby_names'), current_setting('synchronous_commit') " +
		"WHERE current_setting('synchronous_standby_names') <> '' AND current_setting('synchronous_commit') NOT IN ('off', 'local')"
	var position, names, level string
	switch err := conn.QueryRowContext(ctx, write).Scan(&position, &names, &level); {
	case errors.Is(err, sql.ErrNoRows):
		return nil // the server promises nothing about standbys
	case err != nil || ctx.Err() != nil: // the driver may have canceled the wait
		return fmt.Errorf("wait for synchronous_standby_names: %w", errors.Join(err, ctx.Err()))
	}

	progress := "flush_lsn"
	if level == "remote_write" {
		progress = "write_lsn"
	}
	// Without pg_read_all_stats, a standby's state is null. The write is then the
	// only evidence, which assumes that nobody else has canceled it.
	query := "SELECT count(*) FROM pg_catalog.pg_stat_replication " +
		"WHERE state IS NULL OR sync_priority > 0 AND " + progress + " >= " + literal(position)
	var confirmed int
	if err := conn.QueryRowContext(ctx, query).Scan(&confirmed); err != nil {
		return err
	}
	if confirmed < requiredStandbys(names) {
		return fmt.Errorf("only %d of synchronous_standby_names = %q have confirmed the write", confirmed, names)
	}
	return nil
}

var standbyCount = regexp.MustCompile(`(?i)^\s*(?:first|any)?\s*(\d+)\s*\(`)

// requiredStandbys returns the number in a value of synchronous_standby_names,
// such as "ANY 2 (a, b, c)". A plain list means 1.
func requiredStandbys(names string) int {
	match := standbyCount.FindStringSubmatch(names)
	if match == nil {
		return 1
	}
	n, _ := strconv.Atoi(match[1]) // the server has parsed it too
	return n
}
