package sqltx

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// standbysAreHidden is true if the server waits for standbys, and pg_stat_replication
// does not show their progress to this user.
const standbysAreHidden = "current_setting('synchronous_standby_names') <> '' AND NOT EXISTS " +
	"(SELECT FROM pg_catalog.pg_roles WHERE rolname = 'pg_read_all_stats' AND pg_has_role(oid, 'USAGE'))"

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
	// Without pg_read_all_stats, only a standby's name is visible. The write is then
	// the only evidence, which assumes that nobody else has canceled it. Health
	// reports that.
	query := "SELECT COALESCE(application_name, '') FROM pg_catalog.pg_stat_replication " +
		"WHERE state IS NULL OR sync_priority > 0 AND " + progress + " >= " + literal(position)
	var name string
	var confirmed int
	err := forEachRow(ctx, conn, query, []any{&name}, func() {
		if isListed(name, names) {
			confirmed++
		}
	})
	if err != nil {
		return err
	}
	if confirmed < requiredStandbys(names) {
		return fmt.Errorf("only %d of synchronous_standby_names = %q have confirmed the write", confirmed, names)
	}
	return nil
}

var (
	standbyCount = regexp.MustCompile(`(?i)^\s*(?:first|any)?\s*(\d+)\s*\(`)
	standbyName  = regexp.MustCompile(`(?:"[^"]*")+|[^\s,()"]+`)
)

// isListed reports whether a value of synchronous_standby_names matches a standby.
func isListed(standby, names string) bool {
	list := standbyCount.ReplaceAllString(names, "")
	return slices.ContainsFunc(standbyName.FindAllString(list, -1), func(name string) bool {
		if name[0] == '"' {
			name = strings.ReplaceAll(name[1:len(name)-1], `""`, `"`)
		}
		return name == "*" || strings.EqualFold(name, standby)
	})
}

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
