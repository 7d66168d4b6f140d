//go:build linux

package transfer

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

func (b *bank) crash(servers ...*sqlserver.Server) {
	for _, s := range servers {
		s.Kill()
	}
	for _, s := range servers {
		require.NoError(b, s.Start())
	}
}

// crashApplication kills a process that has a transfer at every step, and the
// servers. Recovery runs with the hook.
func (b *bank) crashApplication(recovery hook, servers ...*sqlserver.Server) (violations []string) {
	nodes, want := map[int]node{}, outcomes{}
	for step := range steps {
		nodes[step], want[step] = node{Dir: b.TempDir(), Name: fmt.Sprint(step)}, step >= decided
	}
	b.start(job{Paused: nodes}).kill()
	b.crash(servers...)
	require.Positive(b, b.prepared())
	for _, n := range nodes {
		b.open(n.config(), b.pools(recovery))
	}
	return b.audit(want)
}

func TestKillApplicationAtEveryStep(t *testing.T) {
	eachBank(t, func(b *bank) { require.Empty(b, b.crashApplication(nil)) })
}

func TestKillEverythingAtEveryStep(t *testing.T) {
	eachBank(t, func(b *bank) { require.Empty(b, b.crashApplication(nil, postgres, mariadb)) })
}

func TestAuditFindsBrokenRecovery(t *testing.T) {
	for right, wrong := range map[string]string{"COMMIT": "ROLLBACK", "ROLLBACK": "COMMIT"} {
		t.Run("always "+wrong, func(t *testing.T) {
			violations := newBank(t).crashApplication(func(query string, execute func(string) error) error {
				return execute(strings.Replace(query, right, wrong, 1))
			})
			require.Regexp(t, "the sum is off.*the journals differ.*transfer", violations)
		})
	}
}

func TestKillPostgresAtEveryStep(t *testing.T) {
	eachBank(t, func(b *bank) { b.crashAtEveryStep(postgres) })
}

func TestKillMariaDBAtEveryStep(t *testing.T) {
	eachBank(t, func(b *bank) { b.crashAtEveryStep(mariadb) })
}

func (b *bank) crashAtEveryStep(server *sqlserver.Server) {
	managers := make([]*sqltx.Manager, steps)
	errs := make([]error, steps)
	var paused atomic.Int64
	var calls sync.WaitGroup
	killed, resume := context.WithCancel(b.Context())
	defer resume()
	for step := range steps {
		managers[step] = b.open(b.config(fmt.Sprint(step)), b.pools(pauseAt(step, func() {
			paused.Add(1)
			<-killed.Done()
		})))
		calls.Go(func() { errs[step] = move(managers[step], step) })
	}
	b.await("every transfer reaches its step", func() bool { return paused.Load() == int64(steps) })
	server.Kill()
	resume()
	require.NoError(b, server.Start())
	calls.Wait()
	want := outcomes{}
	for step, m := range managers {
		if step >= decided {
			require.NoError(b, errs[step])
		}
		want.note(step, errs[step])
		require.NoError(b, move(m, accounts+step), "the same account, after step %d", step)
		want[accounts+step] = true
	}
	require.Empty(b, b.audit(want))
}

// The log forgets a transaction once its commits are acknowledged, whether in
// the branch's own session or in another.
func TestCommitsAreDurable(t *testing.T) {
	b := newBank(t)
	for id, h := range []hook{nil, loseCommits()} {
		m := b.open(b.config(""), b.pools(h))
		require.NoError(t, move(m, id))
		b.settle()
		require.NoError(t, m.Close())
		b.crash(mariadb, postgres)
		require.Zero(t, b.prepared())
		require.Empty(t, b.audit(outcomes{id: true}))
	}
}

func TestForeignTransactionsAreUntouched(t *testing.T) {
	b := newBank(t)
	const id = "'tenet-it''s not ours'"
	b.exec(b.pg, "BEGIN", "INSERT INTO journal VALUES (1000)", "PREPARE TRANSACTION "+id)
	b.exec(b.my, "XA START "+id, "INSERT INTO journal VALUES (1000)", "XA END "+id, "XA PREPARE "+id)
	ours, theirs := node{Dir: t.TempDir(), Name: "ours"}, node{Dir: t.TempDir(), Name: "theirs"}
	b.start(job{Paused: map[int]node{bothPrepared: ours, decided: theirs}}).kill()
	b.crash(mariadb) // no session holds a branch any more
	require.Equal(t, 6, b.prepared())

	m := b.open(ours.config(), b.pools(nil))
	b.await("recovery is complete", func() bool {
		list, err := m.InDoubt(t.Context())
		return err == nil && len(list) == 0
	})
	require.NoError(t, m.Shutdown(t.Context()))
	require.Equal(t, 4, b.prepared())

	b.exec(b.pg, "COMMIT PREPARED "+id)
	b.exec(b.my, "XA COMMIT "+id)
	list, err := sqltx.Inspect(t.Context(), theirs.config(), b.pools(nil))
	require.NoError(t, err)
	require.Len(t, list, 1)
	require.Equal(t, coordinator.Committing, list[0].State)
	b.open(theirs.config(), b.pools(nil))
	require.Empty(t, b.audit(outcomes{1000: true, bothPrepared: false, decided: true}))
}

func TestLostDirectory(t *testing.T) {
	eachBank(t, func(b *bank) { b.replaceDirectory(b.TempDir(), b.TempDir()) })
}

func TestRestoredDirectory(t *testing.T) {
	eachBank(t, func(b *bank) {
		config, backup := b.config(""), b.TempDir()
		m := b.open(config, b.pools(nil))
		require.NoError(b, move(m, 0))
		require.NoError(b, m.Shutdown(b.Context()))
		require.NoError(b, os.CopyFS(backup, os.DirFS(config.Dir)))
		b.replaceDirectory(config.Dir, backup)
	})
}

// replaceDirectory restarts without the record of a half-committed transfer.
func (b *bank) replaceDirectory(dir, replacement string) {
	b.start(job{Paused: map[int]node{halfCommitted: {Dir: dir}}}).kill()
	m := b.open(node{Dir: replacement}.config(), b.pools(nil))
	b.await("recovery reports the branch", func() bool {
		return strings.Contains(fmt.Sprint(m.Health(b.Context()).Problems), string(coordinator.Unvouched))
	})
	require.Equal(b, 1, b.prepared())
	list, err := m.InDoubt(b.Context())
	require.NoError(b, err)
	require.Len(b, list, 1)
	require.NoError(b, move(m, 1))
	require.NoError(b, m.Resolve(b.Context(), list[0].ID, true))
	require.Empty(b, b.audit(outcomes{halfCommitted: true, 1: true}))
}

// A stopped process keeps its sessions, as does a host that has lost power.
func TestReplicatedCoordinatorLosesNode(t *testing.T) {
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		t.Run(signal.String(), func(t *testing.T) {
			b := newBank(t)
			want := outcomes{bothPrepared: false, decided: true, halfCommitted: true}
			victims, survivors := map[int]node{}, map[int]*sqltx.Manager{}
			for step := range want {
				addresses, err := loopback.Addresses(3)
				require.NoError(t, err)
				member := func(id machine.NodeID) node {
					return node{t.TempDir(), fmt.Sprint(step), id, map[machine.NodeID]string{1: addresses[0], 2: addresses[1], 3: addresses[2]}}
				}
				victims[step], survivors[step] = member(1), b.open(member(2).config(), b.pools(nil))
				b.open(member(3).config(), b.pools(nil))
			}
			require.NoError(t, b.start(job{Paused: victims}).Process.Signal(signal))
			require.Empty(t, b.audit(want))
			for step, m := range survivors {
				require.NoError(t, move(m, accounts+step))
			}
			require.Empty(t, b.audit(want))
		})
	}
}

func TestTransfersUnderKills(t *testing.T) {
	eachBank(t, func(b *bank) {
		transfers := map[string]int{"pgx": 10_000, "mysql": 3_000}[b.sources[0].Driver]
		b.transferUnder(transfers, []fault{
			{killsApplication: true, do: func() {}},
			{do: func() { b.crash(postgres) }},
			{do: func() { b.crash(mariadb) }},
			{killsApplication: true, do: func() {}},
			{killsApplication: true, do: func() { b.crash(postgres, mariadb) }},
		})
	})
}

type fault struct {
	killsApplication bool // it is down during do
	do               func()
}

// transferUnder runs transfers in another process, injects the next fault after
// every 400 to 800, and audits the bank.
func (b *bank) transferUnder(transfers int, faults []fault) {
	if testing.Short() {
		transfers = 2_000
	}
	want, acknowledged := outcomes{}, 0
	note := func(lines ...string) {
		for _, line := range lines {
			if b.noteLine(want, line) {
				acknowledged++
			}
		}
	}
	n := node{Dir: b.TempDir()}
	app := b.start(job{Busy: &n})
	count := 0
	for ; acknowledged < transfers; count++ {
		app.watchdog.Reset(timeout)
		for next := acknowledged + 400 + rand.IntN(400); acknowledged < next; {
			require.True(b, app.lines.Scan(), "the application makes progress")
			note(app.lines.Text())
		}
		f := faults[count%len(faults)]
		if !f.killsApplication {
			f.do()
			continue
		}
		note(app.kill()...)
		f.do()
		app = b.start(job{Busy: &n, First: (count + 1) * 1_000_000})
	}
	note(app.kill()...)
	b.recoverAndAudit(n, want)
	b.Logf("%d transfers acknowledged, %d aborted, %d faults: equal sums and journals, nothing prepared", acknowledged, len(want)-acknowledged, count+1)
}

// noteLine adds an outcome that the application has printed to want.
func (b *bank) noteLine(want outcomes, line string) (committed bool) {
	var id int
	_, err := fmt.Sscan(line, &id, &committed)
	require.NoError(b, err, line)
	want[id] = committed
	return committed
}

// recoverAndAudit finishes the transfers of a killed application, and audits the bank.
func (b *bank) recoverAndAudit(n node, want outcomes) {
	m := b.open(n.config(), b.pools(nil))
	require.Empty(b, b.audit(want))
	b.await("nothing is in doubt or damaged", func() bool {
		list, err := m.InDoubt(b.Context())
		return err == nil && len(list) == 0
	})
}

func TestOpenFinishesBranchesBeforeItRefusesASetting(t *testing.T) {
	b := newBank(t)
	n := node{Dir: t.TempDir()}
	b.start(job{Paused: map[int]node{decided: n}}).kill()
	require.Positive(t, b.prepared())
	b.exec(b.my, "SET GLOBAL innodb_flush_log_at_trx_commit = 2")
	defer b.exec(b.my, "SET GLOBAL innodb_flush_log_at_trx_commit = 1")

	m, err := sqltx.Open(t.Context(), n.config(), b.pools(nil))
	if err == nil { // a slow server has postponed the check
		defer func() { require.NoError(t, m.Close()) }()
		err = move(m, 1)
	}
	require.ErrorContains(t, err, "AllowUnsynced")
	require.Empty(t, b.audit(outcomes{decided: true}))
}
