package contract

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// node is a machine with a service manager, which restarts the node when it ends.
type node struct {
	// id is its number, unless the cluster is founded with names.
	id, number          machine.NodeID
	name, host, address string
	// disk has the data directory, and database the application's files.
	disk, database *disktest.Disk
	drive          drive
	peers          replicated.Peers
	join           bool
	mistake        func(*service.Process)
	startTimeout   time.Duration

	fault      fault
	removeRule func() bool // ends the fault walledIn
	hasRun     bool
	// foreign says that it may replay the log of another cluster, so its events do not count.
	foreign bool
	// excused allows it to stop with an error, and err is why it last has.
	excused bool
	err     error
	// mayBeRemoved says that a named cluster has had a reason to remove it.
	mayBeRemoved bool
	// process is nil unless it is meant to run.
	process *process
}

func (n *node) String() string {
	if n.id != n.number {
		return fmt.Sprintf("node %d (%s)", n.id, n.host)
	}
	return fmt.Sprint("node ", n.id)
}

func (n *node) healthy() bool { return n.fault == noFault || n.fault == slow }

// client returns nil unless the node has started.
func (n *node) client() *service.Client {
	if n.process == nil || n.process.Killed() {
		return nil
	}
	return n.process.client
}

// process is a run of a node, of a tool, or of a program outside.
type process struct {
	*Program
	host string
	// client is nil until the node has started, or the program has connected.
	client *service.Client
	stop   context.CancelFunc
	busy   int // operations in progress
}

func (p *process) kill() {
	p.Kill()
	if p.stop != nil {
		p.stop()
	}
}

func (t *trial) addNode() *node {
	n := &node{id: machine.NodeID(len(t.nodes) + 1), disk: t.newDisk(), database: t.newDisk()}
	n.number = n.id
	n.name = fmt.Sprint("pod", n.number)
	n.host = fmt.Sprint(t.prefix, "node", n.number)
	n.address = n.host + ":7000"
	if t.inDNS {
		n.address = n.host + ".example:7000"
		t.publish(n)
	}
	t.nodes = append(t.nodes, n)
	return n
}

func (t *trial) newDisk() *disktest.Disk { return disktest.New(t.Rand().Uint64()) }

// environment returns that of a process, which is outside the cluster if n is nil.
func (t *trial) environment(p *process, n *node) *service.Process {
	e := &service.Process{Scheduler: p.Scheduler, Settings: maps.Clone(t.run.Settings), Config: t.d.Config(t.run.Settings)}
	e.Config.Network, e.Config.Logger, e.Config.Peers = p.Network, p.Logger, peersOf(t.members)
	e.Compute = func() { t.bottleneck.compute(p.Scheduler) }
	e.Report = func(event any) {
		p.Resume(func() {
			switch {
			case p.Killed():
			case n == nil:
				t.work.Observe(0, event)
			case !n.foreign:
				t.work.Observe(n.id, event)
			}
		})
	}
	if n == nil {
		return e
	}
	e.Config.ID, e.Config.Peers, e.Config.Join = n.id, maps.Clone(n.peers), n.join
	e.Config.Folder, e.Database = t.mount(p, n, n.disk), t.mount(p, n, n.database)
	e.StartTimeout = n.startTimeout
	if t.replacing {
		e.Config.ReplaceDead = replaceDead
	}
	if t.named {
		t.nameNode(e, n)
	}
	if t.adjust != nil {
		t.adjust(e)
	}
	if n.mistake != nil {
		n.mistake(e)
	}
	return e
}

// restartDelay is how long a node stays down after an error.
const restartDelay = time.Second

// start starts a node that is down. It does not wait.
func (t *trial) start(n *node) {
	p := &process{Program: t.Spawn(n.host), host: n.host}
	if n.hasRun {
		t.outcome.Restarts++
	}
	n.process, n.hasRun = p, true
	t.wire()
	t.Logf("%s starts", n.host)
	exited := make(chan struct{})
	p.Go(func() {
		if err := t.serve(p, n); err != nil {
			n.err = err
			close(exited)
		}
	})
	t.Go(func() {
		if t.Await(exited, p.Ended); n.process != p {
			return
		}
		t.Logf("%s exits: %v", n.host, n.err)
		if gaveUp := n.startTimeout > 0 && p.client == nil; !n.excused && !gaveUp && !t.wasRemoved(n) {
			t.Fail(service.Consistent, "no node stops without a cause", fmt.Sprintf("%v: %v", n, n.err))
		}
		n.end()
		if t.Sleep(restartDelay); n.process == p {
			t.start(n)
		}
	})
}

// serve runs a node until it fails, or until shutDown takes over.
func (t *trial) serve(p *process, n *node) (err error) {
	var started service.Node
	e := t.environment(p, n)
	p.Block(func() {
		if started, err = t.d.Start(e); err == nil {
			p.atEnd(func(ctx context.Context) error { return started.Shutdown(ctx) })
		}
	})
	if err == nil && t.named {
		err = t.learnID(n)
	}
	if err != nil {
		return err
	}
	t.employ(p, n.id, started)
	if p.Await(started.Done(), p.client.Stopping.Done()); p.client.Stopping.Err() != nil {
		return nil
	}
	p.Block(func() { err = fmt.Errorf("it has stopped: %w", started.Err()) })
	return err
}

// atEnd stops what a killed process has left running. Only the simulator can end
// goroutines. The process has no disk and no network by then.
func (p *process) atEnd(stop func(context.Context) error) {
	if p.Turns == nil {
		return
	}
	immortal := service.Thread{Turns: p.Turns}
	immortal.Go(func() {
		immortal.Await(p.Ended, nil)
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		immortal.Block(func() { _ = stop(ctx) })
	})
}

func (n *node) end() {
	n.disk.Kill()
	n.database.Kill()
	if n.process != nil {
		n.process.kill()
	}
}

// kill ends a node like kill -9, and keeps it down.
func (t *trial) kill(n *node) {
	n.end()
	n.process = nil
}

// powerOff ends a node without a word to its peers, and keeps it down.
func (t *trial) powerOff(n *node) {
	t.Net().Crash(n.host)
	n.disk.Crash()
	n.database.Crash()
	t.kill(n)
}

// stop shuts a node down, whether or not that is graceful, and keeps it down.
func (t *trial) stop(n *node) {
	t.Logf("%v shuts down: %v", n, t.shutDown(n))
	t.kill(n)
}

// shutDown calls Shutdown, and leaves the process alive.
func (t *trial) shutDown(n *node) error {
	p := n.process
	return t.call(n.client(), shutdownBound, failoverBound, func(ctx context.Context, c *service.Client) (err error) {
		p.stop()
		c.Block(func() { err = c.Local.(service.Node).Shutdown(ctx) })
		return err
	})
}

// falseStart starts a node that is down, and soon takes it down again: it crashes, or
// its program gives up on the start.
func (t *trial) falseStart(n *node) {
	defer func() { n.startTimeout = 0 }()
	lifetime := t.moment(4 * t.run.Election())
	if t.oneIn(2) {
		n.startTimeout = lifetime
		lifetime += restartDelay / 2
	}
	t.Logf("the next start of %v is interrupted", n)
	t.outcome.Faults["false-start"]++
	t.start(n)
	t.Sleep(lifetime)
	t.halt(n)
}

// halt takes a node down in any way.
func (t *trial) halt(n *node) { pick(t, t.kill, t.powerOff, t.stop)(n) }

// tool runs f on the machine of a node that is down.
func (t *trial) tool(n *node, f func(*service.Process) error) error {
	p := &process{Program: t.Spawn(n.host), host: n.host}
	n.process = p
	defer t.kill(n)
	e := t.environment(p, n)
	return t.run.In(&service.Client{Thread: p.Thread}, taskBound, func(_ context.Context, c *service.Client) (err error) {
		c.Block(func() { err = f(e) })
		return err
	})
}

// health returns nil if a node runs, and says that it is ready and has no problem.
func (t *trial) health(n *node) error {
	if n.client() == nil {
		return errors.Join(fmt.Errorf("%v does not run", n), n.err)
	}
	return t.call(n.client(), callTimeout, failoverBound, func(ctx context.Context, c *service.Client) (err error) {
		c.Block(func() { err = c.Local.(service.Node).Health(ctx) })
		return err
	})
}

// leader returns the node that n takes for the leader, or nil.
func (t *trial) leader(n *node) (leader *node) {
	if t.work.Leader != nil {
		_ = t.run.In(n.client(), callTimeout, func(_ context.Context, c *service.Client) error { // it may be down
			if id := t.work.Leader(c); id != 0 {
				leader = t.nodeWith(id)
			}
			return nil
		})
	}
	return leader
}
