package replicated

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// ErrDiverged means that the application's results or state differ between
// nodes. See [DivergedError] and [Node.Verify].
var ErrDiverged = errors.New("the replicas of the application differ")

// DivergedError reports that a node differs from a majority of the voters, which
// agree with each other. The node stops, Node.Err and Node.Wait return this
// error, and Start fails with ErrDiverged until the node is repaired.
// If the node cannot be repaired, the message names what to do instead.
type DivergedError struct {
	// Node has diverged in the application with this group ID.
	Node  machine.NodeID
	Group uint64
	// Index is the first log index at which the results are known to differ. If
	// State is true, it is the index at which Verify has compared the states.
	Index uint64
	State bool
	// Log means that the nodes have applied different commands, so this
	// node may have the only copy of acknowledged ones. The error then matches
	// host.ErrDiverged instead of ErrDiverged, and the node must not be repaired.
	Log bool
	// Peers are the nodes that agree with each other.
	Peers []machine.NodeID

	// noRepair is the remedy for a node that cannot be repaired, or empty.
	noRepair string
}

// repairRemedy is the remedy for a node that can be repaired. Quarantine files
// of earlier releases contain this text for every kind of node.
const repairRemedy = `delete the application's database on this node, and run "tenet node repair"`

func (e *DivergedError) Error() string {
	if e.Log {
		return fmt.Sprintf("replicated: %v: node %d has applied other commands, up to log index %d of group %d, than nodes %v; "+
			"do not restart or repair any node: see \"Diverged replicas\" in docs/operate/failures.md", host.ErrDiverged, e.Node, e.Index, e.Group, e.Peers)
	}
	what := "result"
	if e.State {
		what = "state"
	}
	return fmt.Sprintf("replicated: node %d has diverged: its %s at log index %d of group %d differs from that of nodes %v; "+
		"fix the cause, %s (see docs/operate/failures.md)",
		e.Node, what, e.Index, e.Group, e.Peers, cmp.Or(e.noRepair, repairRemedy))
}

// Unwrap returns ErrDiverged, or host.ErrDiverged if Log is set.
func (e *DivergedError) Unwrap() error {
	if e.Log {
		return host.ErrDiverged
	}
	return ErrDiverged
}

// resultWindow is how many log entries a node can compare. Each takes 8 bytes.
const resultWindow = 1 << 18

// comparing connects a node with its comparer.
type comparing struct {
	// required is a version that the log is known to require.
	required atomic.Uint64
	// withheld has the IDs of the members that reportWithheld has logged.
	withheld sync.Map
	// urgent makes the node's goroutine act at once, and news in the next round.
	urgent, news chan struct{}
	// verifier has a value during a Verify.
	verifier chan struct{}
	hasher   resultHasher // for the applier's goroutine

	mu sync.Mutex
	*comparer
	// changed is notified after each note, and each change of the own state.
	changed sched.Notifier
	// unasked counts the results since the last requests.
	unasked uint64
	// logged has the problems that the log already reports.
	logged []string
	// nonce is that of this node's latest verify entry, and entry is its index
	// once it is applied.
	nonce, entry uint64
}

// prepareComparing is called before the group starts. It fails if the node has
// diverged before.
func (n *Node) prepareComparing() error {
	c := &n.comparing
	c.urgent, c.news, c.verifier = make(chan struct{}, 1), make(chan struct{}, 1), make(chan struct{}, 1)
	c.comparer = newComparer(n.config.ID, private.VersionOf(n.app), uint64(max(n.rt.Scale(resultWindow), 256)), n.rt.Rand().Uint64(),
		func(to machine.NodeID, m note) { n.group.Tell(to, m.answer()) })
	switch reason, err := n.host.Quarantined(n.number); {
	case reason == "":
		return err
	case !n.config.TolerateDivergence:
		if remedy := n.config.insteadOfRepair(n.log); remedy != "" {
			// An earlier release may have stored the reason.
			reason = strings.Replace(reason, repairRemedy, remedy, 1)
		}
		return fmt.Errorf("%w, so this node does not start: %s", ErrDiverged, reason)
	default:
		n.config.Logger.Error("starting a node that has diverged, because TolerateDivergence is set", "reason", reason)
		return nil
	}
}

// withComparer calls f with the lock held, and the members up to date.
func (n *Node) withComparer(f func(*comparing)) {
	c := &n.comparing
	c.mu.Lock()
	defer c.mu.Unlock()
	v := n.view.Load()
	c.setMembers(v.Membership)
	c.self.cold, c.near.leader = v.cold, v.leader
	f(c)
}

// observe records the outcomes of entries. The applier's goroutine calls it.
func (c *comparing) observe(entries []rsm.Logged) {
	for i := range entries {
		c.record(entries[i].Index, c.hasher.hash(entries[i].Index, entries[i].Outcome))
	}
}

func (c *comparing) record(index, hash uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hashes.add(index, hash)
	switch c.unasked++; c.unasked {
	case 1:
		signal(c.news)
	case c.hashes.limit / 4: // before results leave the window
		signal(c.urgent)
	}
}

// observeRestore records that a snapshot has replaced the state. own has the
// hashes of this node's results that have led to the snapshot.
func (n *Node) observeRestore(index uint64, own hashPage) {
	n.observeVersion()
	n.withComparer(func(c *comparing) {
		c.restored(index)
		c.hashes.addPage(own)
		signal(c.news)
	})
}

// receiveNote handles an answer with ID 0 from another node.
func (n *Node) receiveNote(from machine.NodeID, o rsm.Outcome) {
	if o.Seq != noteFormat || n.group.Err() != nil { // a failed node stays connected until it is closed
		return
	}
	m, err := decodeNote(o.Result)
	if err != nil {
		n.config.Logger.Warn("dropped an invalid message", "from", from, "error", err)
		return
	}
	n.withComparer(func(c *comparing) {
		undecided := c.verdict == nil
		if c.receive(from, m) {
			signal(c.news)
		}
		if undecided && c.verdict != nil {
			signal(c.urgent)
		}
		c.changed.Notify()
	})
	n.logDivergence()
}

// compareResults is the goroutine that runs a round in each election timeout,
// and stops a node that has diverged. A quiet node runs one only after news.
func (n *Node) compareResults() {
	c := &n.comparing
	timer := n.rt.NewTimer(n.config.ElectionTimeout)
	defer timer.Stop()
	for due := true; ; {
		var verdict *DivergedError
		n.withComparer(func(c *comparing) {
			if due {
				c.newRound()
			}
			c.ask()
			c.unasked, verdict = 0, c.verdict
		})
		if verdict != nil && !n.config.TolerateDivergence {
			n.quarantine(*verdict)
			return
		}
		if v := n.view.Load(); due && v.quiet {
			select {
			case <-sched.Case(n.rt, v.changed):
			case <-sched.Case(n.rt, c.news):
			case <-sched.Case(n.rt, c.urgent):
				signal(c.urgent)
			case <-sched.Wait(n.rt, n.group.Stopped()):
			}
		}
		if due {
			timer.Reset(n.config.ElectionTimeout)
		}
		select {
		case <-sched.Case(n.rt, timer.C):
			due = true
		case <-sched.Case(n.rt, c.urgent):
			due = false
		case <-sched.Wait(n.rt, n.group.Stopped()):
			return
		}
	}
}

// quarantine stops the node, and keeps it from starting again.
func (n *Node) quarantine(e DivergedError) {
	e.Node, e.Group = n.config.ID, n.number
	if e.Log { // the node may be the one to recover
		n.group.Fail(&e)
		return
	}
	e.noRepair = n.config.insteadOfRepair(n.log)
	if err := n.host.Quarantine(n.number, e.Error()); err != nil {
		n.config.Logger.Error("cannot record that the node has diverged: do not restart it before it is repaired", "error", err)
	}
	n.group.Fail(&e)
}

// logDivergence logs each problem once, for as long as it lasts.
func (n *Node) logDivergence() {
	var fresh []string
	n.withComparer(func(c *comparing) {
		var s Status
		c.describe(&s)
		problems := s.replicaProblems()
		fresh = slices.DeleteFunc(slices.Clone(problems), func(p string) bool { return slices.Contains(c.logged, p) })
		c.logged = problems
	})
	for _, problem := range fresh {
		n.config.Logger.Error("the replicas differ: see docs/build/upgrades.md", "group", n.number, "problem", problem)
	}
}

// ReplicaStatus is what a node knows about the application on another member.
type ReplicaStatus struct {
	ID machine.NodeID `json:"id"`
	// Version is the version of the member's application, if it has announced one
	// since this node started. Release 20c9781 announces none.
	Announced bool   `json:"announced"`
	Version   uint64 `json:"version"`
	// ResultDiffers is the first index at which the member's result is known to
	// differ from this node's. StateDiffers is the index of the latest Verify, if
	// their states differed. Diverged is the index at which a majority of the
	// voters has contradicted the member. Each is 0 if there is none.
	ResultDiffers uint64 `json:"result_differs,omitempty"`
	StateDiffers  uint64 `json:"state_differs,omitempty"`
	Diverged      uint64 `json:"diverged,omitempty"`
}

func (c *comparing) describe(s *Status) {
	s.Version, s.RequiredVersion, s.Compared, s.Diverged = c.self.version, c.required.Load(), c.compared(), c.self.diverged
	for _, p := range c.peers {
		if !c.near.has(p.id, p.learner) { // what this node knows may be old
			continue
		}
		r := ReplicaStatus{ID: p.id, Announced: p.epoch != 0, Version: p.version, ResultDiffers: p.first, Diverged: p.diverged}
		if c.canCompare(p) && p.state != c.self.state {
			r.StateDiffers = p.state.index
		}
		s.Replicas = append(s.Replicas, r)
	}
}

// replicaProblems returns the part of Problems that is about the application.
func (s Status) replicaProblems() (problems []string) {
	add := func(format string, args ...any) { problems = append(problems, fmt.Sprintf(format, args...)) }
	if s.Diverged != 0 {
		add("the node has diverged from a majority of the voters at log index %d: see its error", s.Diverged)
	}
	for _, r := range s.Replicas {
		learner := slices.ContainsFunc(s.Members, func(m MemberStatus) bool { return m.ID == r.ID && m.Kind == Learner.String() })
		switch {
		case r.Diverged != 0:
			add("node %d has diverged from a majority of the voters at log index %d: see its error", r.ID, r.Diverged)
		case s.Diverged != 0:
		case r.ResultDiffers != 0:
			add("the result of node %d at log index %d differs from this node's", r.ID, r.ResultDiffers)
		case r.StateDiffers != 0:
			add("the state of node %d at log index %d differs from this node's", r.ID, r.StateDiffers)
		case r.Announced && r.Version < s.RequiredVersion:
			add("node %d runs version %d of the application, but the log requires %d: upgrade it", r.ID, r.Version, s.RequiredVersion)
		case !r.Announced && s.RequiredVersion > 0 && learner:
			add("node %d gets no entries until it announces its version, because the log requires version %d: start or upgrade it", r.ID, s.RequiredVersion)
		}
	}
	return problems
}
