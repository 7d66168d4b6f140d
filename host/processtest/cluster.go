package processtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/check/faultnet"
	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/machine"
)

const (
	// startTime and endTime are how long a node may take to start and to end.
	// After that it counts as stuck.
	startTime = 60 * time.Second
	endTime   = 30 * time.Second
	// AnswerTime is the timeout of [Member.Ask].
	AnswerTime = 3 * time.Second
	// HealTime is how long a cluster may take to recover after all faults have
	// healed. It is generous, because the machine may be slow.
	HealTime = 60 * time.Second
)

// Cluster is the nodes and the network between them.
type Cluster struct {
	// Dir is the cluster's directory.
	Dir string
	// Members are the nodes, in order of their IDs, which start at 1.
	Members []*Member

	options Options
	network *faultnet.Network
	notes   *notes
	end     context.CancelCauseFunc
	keep    bool
	faults  *counts
	// watching are the goroutines that wait for the ends of processes.
	watching sync.WaitGroup
}

// Member is a node, across restarts of its process. At most one process fault
// affects it at a time.
type Member struct {
	// ID is the node ID.
	ID machine.NodeID

	*Cluster
	settings  settings
	log       *os.File
	process   atomic.Pointer[process]
	listening atomic.Value // see target
}

// violation is why a run was ended.
type violation string

func (v violation) Error() string { return string(v) }

// Violate reports a failed check and ends the run.
func (c *Cluster) Violate(format string, args ...any) {
	v := violation(fmt.Sprintf(format, args...))
	c.Note("VIOLATION: %s", v)
	c.end(v)
}

// Note writes a line to the fault log.
func (c *Cluster) Note(format string, args ...any) { c.notes.add(format, args...) }

// Elapsed returns the time since the cluster was created.
func (c *Cluster) Elapsed() time.Duration { return time.Since(c.notes.begin) }

// Keep keeps the cluster's directory after the run, as a violation does.
func (c *Cluster) Keep() { c.keep = true }

// Reset closes all connections.
func (c *Cluster) Reset() { c.network.Reset() }

func newCluster(dir string, o Options, n *notes, end context.CancelCauseFunc) (*Cluster, error) {
	c := &Cluster{Dir: dir, options: o, notes: n, end: end, network: faultnet.New()}
	for i := range machine.NodeID(o.Nodes) {
		id := i + 1
		m := &Member{ID: id, Cluster: c}
		m.settings = settings{
			Program: o.Program, ID: id, Dir: dir, Folder: filepath.Join(dir, fmt.Sprintf("node-%d", id)), Peers: map[machine.NodeID]string{},
		}
		var err error
		if m.log, err = os.Create(m.settings.Folder + ".log"); err != nil {
			return nil, errors.Join(err, c.close())
		}
		c.Members = append(c.Members, m)
	}
	if err := c.connect(); err != nil {
		return nil, errors.Join(err, c.close())
	}
	return c, nil
}

// connect creates a proxy for each route to a node.
func (c *Cluster) connect() error {
	for _, from := range c.Members {
		for _, to := range c.Members {
			source := from.ID
			if from == to {
				source = faultnet.Clients // a node advertises its own address to them
			}
			address, err := c.network.Proxy(to.ID, to.target, func(net.Conn) machine.NodeID { return source })
			if err != nil {
				return err
			}
			from.settings.Peers[to.ID] = address
		}
	}
	return nil
}

// target returns the address on which the node listens, or "".
func (m *Member) target() string {
	address, _ := m.listening.Load().(string)
	return address
}

// Start starts all nodes, and returns when they run.
func (c *Cluster) Start(ctx context.Context) {
	for _, m := range c.Members {
		m.Start(ctx)
	}
}

// close ends all processes and the network between them.
func (c *Cluster) close() error {
	for _, m := range c.Members {
		if p := m.process.Load(); p != nil {
			p.kill()
		}
		_ = m.log.Close()
	}
	c.watching.Wait()
	return c.network.Close()
}

// member returns a random node.
func (c *Cluster) member(r *rand.Rand) *Member { return c.Members[r.IntN(len(c.Members))] }

// Address returns the node's address for clients. It stays the same across
// restarts.
func (m *Member) Address() string { return m.settings.Peers[m.ID] }

// PID returns the ID of the node's latest process.
func (m *Member) PID() int { return m.process.Load().handle.PID }

// Ask sends a request to the node, and waits up to [AnswerTime] for the
// response. An error matches [ErrNoEffect] or [ErrUnknown].
func (m *Member) Ask(ctx context.Context, request string) (string, error) {
	return m.AskWithin(ctx, AnswerTime, request)
}

// AskWithin is [Member.Ask] with another timeout, for a request that takes long.
func (m *Member) AskWithin(ctx context.Context, timeout time.Duration, request string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return m.process.Load().ask(ctx, request)
}

// Kill kills the node's process and waits for it to exit.
func (m *Member) Kill() {
	m.Note("kill node %d", m.ID)
	m.process.Load().kill()
}

// Retire calls cause, which must make the node stop itself, and waits for the
// node's process to exit. It returns the error of cause.
func (m *Member) Retire(ctx context.Context, cause func() error) error {
	p := m.process.Load()
	p.expect(exitFailed)
	if err := cause(); err != nil {
		return err
	}
	select {
	case <-p.ended:
	case <-ctx.Done():
	case <-time.After(endTime):
		m.blame("node %d did not stop within %v", m.ID, endTime)
	}
	return nil
}

// Start starts the node's process, and returns when the node runs.
func (m *Member) Start(ctx context.Context) {
	if p := m.launch(unlimited); p != nil && !m.runs(ctx, p) && ctx.Err() == nil && !p.over() {
		m.blame("node %d did not start within %v", m.ID, startTime)
	}
}

// launch starts the process with a disk that has the given space.
func (m *Member) launch(space int64) *process {
	s := m.settings
	s.Space = space
	p, err := startProcess(&s, m.log)
	if err != nil {
		m.Violate("node %d: %v", s.ID, err)
		return nil
	}
	if space != unlimited {
		p.expect(exitFull)
	}
	m.process.Store(p)
	m.watching.Go(func() { m.watch(p) })
	return p
}

// runs waits until the node runs, and reports whether it does.
func (m *Member) runs(ctx context.Context, p *process) bool {
	select {
	case address := <-p.listen:
		m.listening.Store(address)
		m.Note("node %d started", m.ID)
		return true
	case <-p.ended:
	case <-time.After(startTime):
	case <-ctx.Done():
	}
	return false
}

// watch waits for the end of the process, which must be expected.
func (m *Member) watch(p *process) {
	<-p.ended
	if m.process.Load() == p {
		m.listening.Store("")
	}
	m.Note("node %d exited: %s", m.ID, m.state(p))
	if !p.expected() {
		m.blame("node %d exited unexpectedly: %s", m.ID, m.state(p))
	}
}

// blame reports a violation by the node. It quotes the node's log, which a CI
// system usually discards.
func (m *Member) blame(format string, args ...any) {
	log, err := os.ReadFile(m.settings.Folder + ".log")
	if err != nil {
		log = []byte(err.Error())
	}
	m.Violate("%s%s", fmt.Sprintf(format, args...), proctree.Excerpt(string(log)))
}

// state describes how the process exited.
func (m *Member) state(p *process) string {
	why := fmt.Sprintf("exit code %d", p.code)
	switch p.code {
	case killed:
		why = "killed by a signal"
	case exitClosed:
		why = "closed"
	case exitFull:
		why = "its disk is full"
	}
	return why + ", see " + filepath.Base(m.log.Name())
}

// notes is the fault log.
type notes struct {
	begin time.Time
	file  *os.File
}

func (n *notes) add(format string, args ...any) {
	// One write each, so that lines are whole.
	fmt.Fprintf(n.file, "%8.3f s  %s\n", time.Since(n.begin).Seconds(), fmt.Sprintf(format, args...))
}
