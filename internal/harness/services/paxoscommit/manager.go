package paxoscommit

import (
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// The manager refuses refusedWork, and returns too much for verboseWork. The result
// of other work is that work.
const refusedWork, verboseWork = "refused", "verbose"

// errDown is the error of a manager that is failing.
var errDown = errors.New("the database is down")

// oversized returns the shortest text that is too long for work or a result.
var oversized = sync.OnceValue(func() string { return strings.Repeat(" ", group.MaxWork+1) })

// lockOf returns the lock that work needs: the text before its first space, if any.
func lockOf(work string) string {
	lock, _, _ := strings.Cut(work, " ")
	return lock
}

func checksum(work string) uint32 { return crc32.ChecksumIEEE([]byte(work)) }

// managerCall reports that a call of a manager has taken effect.
type managerCall struct {
	Method   string
	Txn      twopc.Txn
	Checksum uint32 // of the work
}

// manager is the part of a resource manager that ends with the node's process. The
// workload has the durable part: see database.
type manager struct {
	*service.Process
	holders map[string]twopc.Txn
	locks   map[twopc.Txn]string
	// started and closed say that Start and Shutdown have returned.
	started, closed, busy atomic.Bool
	// failing makes Commit and Abort fail.
	failing atomic.Bool
}

// enter begins a call, and returns the function that ends it.
func (m *manager) enter(method string) (leave func()) {
	if m.busy.Swap(true) {
		m.Report(violation(method + " overlaps another call of the manager"))
	}
	return func() {
		m.busy.Store(false)
		if m.closed.Load() {
			m.Report(violation(method + " runs after Shutdown"))
		}
	}
}

func (m *manager) Enlist(id twopc.Txn, work string) (string, error) {
	defer m.enter("Enlist")()
	m.Compute()
	if work == refusedWork {
		return "", errors.New("the manager refuses")
	}
	if err := m.lock(id, work); err != nil {
		return "", err
	}
	m.Report(managerCall{"Enlist", id, checksum(work)})
	if work == verboseWork {
		return oversized(), nil
	}
	return work, nil
}

// Restore fails if two branches in doubt need one lock, and that fails the run.
func (m *manager) Restore(id twopc.Txn, work string) error {
	defer m.enter("Restore")()
	if m.started.Load() {
		m.Report(violation("Restore runs after Start"))
	}
	m.Report(managerCall{"Restore", id, checksum(work)})
	return m.lock(id, work)
}

func (m *manager) lock(id twopc.Txn, work string) error {
	lock := lockOf(work)
	if holder, taken := m.holders[lock]; taken {
		return fmt.Errorf("%v has the lock %s", holder, lock)
	}
	if lock != "" {
		m.holders[lock], m.locks[id] = id, lock
	}
	return nil
}

func (m *manager) Commit(id twopc.Txn, work string) error {
	return m.end(managerCall{"Commit", id, checksum(work)})
}

func (m *manager) Abort(id twopc.Txn) error { return m.end(managerCall{Method: "Abort", Txn: id}) }

func (m *manager) end(call managerCall) error {
	defer m.enter(call.Method)()
	m.Sleep(m.Jitter(m.Settings.Duration("sync")))
	if m.failing.Load() {
		return errDown
	}
	delete(m.holders, m.locks[call.Txn])
	delete(m.locks, call.Txn)
	m.Report(call)
	return nil
}

func (m *manager) Forget(id twopc.Txn) {
	defer m.enter("Forget")()
	m.Report(managerCall{Method: "Forget", Txn: id})
}

// durableManager is a manager whose branches outlive the process.
type durableManager struct{ *manager }

// branchQuery reads the open branches of a node's database, which the workload has.
// It shares memory, so real processes cannot have such a manager.
type branchQuery struct{ Open *[]twopc.Txn }

func (m durableManager) Branches() (open []twopc.Txn, _ error) {
	defer m.enter("Branches")()
	m.Report(branchQuery{&open})
	return open, nil
}

// Enlist opens a branch even if it fails, as when a response is lost.
func (m durableManager) Enlist(id twopc.Txn, work string) (string, error) {
	result, err := m.manager.Enlist(id, work)
	if err != nil {
		m.Report(managerCall{"failed Enlist", id, checksum(work)})
	}
	return result, err
}
