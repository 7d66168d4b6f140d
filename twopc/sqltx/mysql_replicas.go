package sqltx

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// minReplicaTimeout is the shortest timeout of semi-synchronous replication that
// counts as none.
const minReplicaTimeout = 24 * time.Hour

// replication has a server's settings and counters for its replicas. The keys
// are MariaDB's names, in lowercase. MySQL has two plugins with different names.
type replication map[string]variable

type variable struct{ name, value string }

const semiSync = "rpl_semi_sync_master_"

var newTerms = strings.NewReplacer("_source_", "_master_", "_replica", "_slave")

func (r replication) set(name, value string) {
	name = strings.ToLower(name)
	r[newTerms.Replace(name)] = variable{name, value}
}

func (r replication) isOn(key string) bool { return r[key].value != "" && isOn(r[key].value) }

// isSemiSync reports whether the server is configured to wait for a replica.
func (r replication) isSemiSync() bool { return r.isOn("log_bin") && r.isOn(semiSync+"enabled") }

// readReplication reads tables that need no privilege. LIMIT overrides the
// session's sql_select_limit, and in MySQL the hint overrides its max_join_size.
func (m *mysql) readReplication(ctx context.Context, conn *sql.Conn) (replication, error) {
	schema := "performance_schema"
	if m.isMariaDB {
		schema = "information_schema"
	}
	r := replication{}
	read := func(table string) error {
		query := "SELECT /*+ SET_VAR(sql_big_selects = ON) */ variable_name, COALESCE(variable_value, '') FROM " + schema + "." + table +
			" WHERE variable_name LIKE 'rpl_semi_sync%' OR variable_name IN ('log_bin', 'sync_binlog') LIMIT 1000"
		var name, value string
		return forEachRow(ctx, conn, query, []any{&name, &value}, func() { r.set(name, value) })
	}
	if err := read("session_variables"); err != nil || !r.isSemiSync() {
		return r, err
	}
	return r, read("global_status")
}

func (m *mysql) failoverRisks(ctx context.Context, conn *sql.Conn, s server) ([]string, error) {
	if !s.hasLog {
		return nil, nil
	}
	r, err := m.readReplication(ctx, conn)
	if err != nil {
		return nil, err
	}
	if !r.isSemiSync() {
		const query = "SELECT COUNT(*) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'"
		var replicas int
		if err := conn.QueryRowContext(ctx, query).Scan(&replicas); err != nil || replicas == 0 {
			return nil, err
		}
	}
	return append(r.risks(), versionRisks(s.version)...), nil
}

// versionRisks is for a server with replicas.
func versionRisks(version string) []string {
	v, _ := parseVersion(version) // an unknown version counts as old
	if strings.Contains(version, "MariaDB") || slices.Compare(v, []int{8, 0, 30}) >= 0 {
		return nil
	}
	return []string{"in MySQL " + version + ", a crash inside an XA statement can leave the binary log " +
		"and the data in disagreement: upgrade to 8.0.30 or later"}
}

// risks names the unsafe settings of a server that has replicas.
func (r replication) risks() (risks []string) {
	add := func(key, effect, remedy string) {
		risks = append(risks, fmt.Sprintf("%s is %s, so %s, and a failover can lose a branch: %s", r[key].name, r[key].value, effect, remedy))
	}
	if r["sync_binlog"].value != "1" {
		add("sync_binlog", "a power failure can keep changes from the replicas", "set it to 1")
	}
	if !r.isSemiSync() {
		if _, isInstalled := r[semiSync+"enabled"]; !isInstalled {
			r[semiSync+"enabled"] = variable{"rpl_semi_sync_source_enabled", "missing"}
		}
		add(semiSync+"enabled", "the server does not wait for its replicas", "enable semi-synchronous replication")
		return risks
	}
	if r[semiSync+"wait_point"].value != "AFTER_SYNC" {
		add(semiSync+"wait_point", "a prepare can succeed before a replica has it", "set it to AFTER_SYNC")
	}
	if ms, _ := strconv.ParseFloat(r[semiSync+"timeout"].value, 64); ms < float64(minReplicaTimeout.Milliseconds()) {
		add(semiSync+"timeout", "the server soon stops waiting for a replica", "set it to 1000000000")
	}
	if !r.isOn(semiSync + "wait_no_slave") {
		add(semiSync+"wait_no_slave", "the server does not wait while no replica is connected", "set it to ON")
	}
	if !r.isOn(semiSync + "status") {
		add(semiSync+"status", "the server has stopped waiting", "let a replica catch up")
	}
	return risks
}

// lastCommit is the latest commit with changes that a server has acknowledged.
type lastCommit struct {
	mu     sync.Mutex
	server string
	sent   time.Time
}

func (c *lastCommit) note(server string, sent time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if sent.After(c.sent) {
		c.server = server
		c.sent = sent
	}
}

// follows reports whether that commit was sent after a branch was gone.
func (c *lastCommit) follows(r receipt) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.server == r.goneAt && c.sent.After(r.goneSince)
}

// awaitReplicas looks for a later write that the server has acknowledged. A
// replica receives the binary log in order, so it then has the branch's commit.
//
// Until then the result is errUnconfirmed, with which the other branches commit.
func (m *mysql) awaitReplicas(ctx context.Context, conn *sql.Conn, r receipt, write func() error) error {
	if m.lastCommit.follows(r) {
		return nil
	}
	settings, err := m.readReplication(ctx, conn)
	switch {
	case err != nil:
		return fmt.Errorf("%w: read the settings of replication: %w", errUnconfirmed, err)
	case !settings.isSemiSync():
		return nil // the server promises nothing about replicas
	case !settings.isOn(semiSync+"clients") || settings.isOn(semiSync+"wait_sessions"):
		// Each write that times out would leave a session at the server.
		return fmt.Errorf("%w: the server is waiting for a replica", errUnconfirmed)
	}
	sent := time.Now()
	if err := write(); err != nil {
		return fmt.Errorf("%w: wait for a replica: %w", errUnconfirmed, err)
	}
	m.lastCommit.note(r.goneAt, sent)
	return nil
}
