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

// missingForStandbys names the privileges that awaitStandbys lacks.
func missingForStandbys(ctx context.Context, conn *sql.Conn) (risks []string) {
	const query = "SELECT " +
		"(SELECT bool_and(has_function_privilege(oid, 'EXECUTE')) FROM pg_catalog.pg_proc WHERE proname = 'pg_logical_emit_message'), " +
		"has_table_privilege('pg_catalog.pg_stat_replication', 'SELECT')"
	var canWrite, seesStandbys bool
	if err := conn.QueryRowContext(ctx, query).Scan(&canWrite, &seesStandbys); err != nil {
		return []string{fmt.Sprintf("cannot check the privileges that synchronous standbys need: %v", err)}
	}
	const fails = "with synchronous standbys, no branch can be prepared or committed: "
	if !canWrite {
		risks = append(risks, fails+"grant EXECUTE on pg_logical_emit_message")
	}
	if !seesStandbys {
		risks = append(risks, fails+"grant SELECT on pg_stat_replication")
	}
	return risks
}

func (*postgres) failoverRisks(ctx context.Context, conn *sql.Conn, s server) (risks []string, _ error) {
	if s.standbys == "" {
		if found, err := hasStandby(ctx, conn); !found {
			return nil, err
		}
		risks = append(risks, "synchronous_standby_names is empty, so the server does not wait for its standbys, "+
			"and a failover can lose a branch: set it")
	}
	const query = "SELECT current_setting('synchronous_commit'), " +
		"EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = 'pg_read_all_stats' AND pg_has_role(oid, 'USAGE'))"
	var level string
	var seesProgress bool
	if err := conn.QueryRowContext(ctx, query).Scan(&level, &seesProgress); err != nil {
		return nil, err
	}
	if level == "off" || level == "local" {
		risks = append(risks, "synchronous_commit is "+level+", so the server does not wait for its standbys, "+
			"and a failover can lose a branch: set it to on")
	}
	if s.standbys != "" && !seesProgress {
		risks = append(risks, "the progress of the synchronous standbys is hidden, so a commit whose wait for them "+
			"is canceled can count as replicated: grant pg_read_all_stats")
	}
	return risks, nil
}

// hasStandby reports whether a standby is connected. Logical replication connects
// to a database, and a standby does not. It is no error that a user may not look,
// since a server without standbys must need no further privilege.
func hasStandby(ctx context.Context, conn *sql.Conn) (found bool, _ error) {
	const query = "SELECT EXISTS (SELECT FROM pg_catalog.pg_stat_replication r JOIN pg_catalog.pg_stat_activity a USING (pid) " +
		"WHERE a.datid IS NULL AND r.application_name NOT IN ('pg_basebackup', 'pg_receivewal'))"
	err := conn.QueryRowContext(ctx, query).Scan(&found)
	if sqlState(err) == insufficientPrivilege {
		return false, nil
	}
	return found, err
}

// awaitStandbys returns nil once all that the server has logged so far is as
// durable as its settings promise.
//
// The success of COMMIT PREPARED does not show that. A cancel request or
// statement_timeout ends its wait for a synchronous standby with only a
// warning, and the commit stays local. So awaitStandbys commits a later write,
// whose wait statement_timeout does not end, and then reads the standbys'
// progress.
func awaitStandbys(ctx context.Context, conn *sql.Conn) error {
	// A logical message is a write that needs no table, and by default no privilege.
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
	// the only evidence, which assumes that no other session has canceled it. So
	// failoverRisks asks for that role.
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
