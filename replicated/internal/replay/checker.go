package replay

import (
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm"
)

// Manual is the section of the manual that the messages refer to.
const Manual = `"Change a command" in docs/build/upgrades.md`

// Refusal means that the application cannot decode a command that was executed.
type Refusal struct {
	Index uint64
	// By is the other node whose record shows the execution, or 0 for this one.
	By machine.NodeID
	// Reason is the decoder's complaint.
	Reason string

	command command
}

func (r *Refusal) Error() string {
	return fmt.Sprintf("cannot decode the executed command at log index %d: %s", r.Index, r.Reason)
}

// Difference means that a replayed command has another result than at first.
type Difference struct{ Index uint64 }

func (d *Difference) Error() string {
	return fmt.Sprintf("the command at log index %d has another result than when it was first executed", d.Index)
}

// Config configures a Checker.
type Config struct {
	GroupID uint64
	Logger  *slog.Logger
	// Strict makes a Difference an error.
	Strict bool
	// Persistent means that the application commits each result to a database.
	Persistent bool
	Journal    *Journal
	// Suspend is applier.Applier.Suspend.
	Suspend func(wait func())
}

// Checker compares results with a Journal, and adds those that it lacks. Report is safe
// for concurrent use; the other methods are for the applier's goroutine.
type Checker struct {
	config Config
	hasher resulthash.Hasher
	peers  *Peers // nil before the node runs
	// awaited is the index about which the peers are being asked, or 0.
	awaited atomic.Uint64

	mu     sync.Mutex
	report Report
}

// Report is what a Checker has found since the start, without stopping the node.
type Report struct {
	// Differs is the first index with a Difference, or 0.
	Differs uint64
	// Skipped counts the undecodable commands that were skipped without evidence.
	Skipped uint64
	// firstSkipped and reason describe the first of them.
	firstSkipped uint64
	reason       string
	// remedy is how to undo a change of the history.
	remedy string
}

// NewChecker returns a Checker that has no peers yet.
func NewChecker(c Config) *Checker {
	remedy := "start the earlier build before the next snapshot"
	if c.Persistent {
		remedy = "start the earlier build on a backup, because the database has the change already"
	}
	return &Checker{config: c, report: Report{remedy: remedy}}
}

// Connect lets the Checker consult the peers. Only a node that was recovered applies
// entries before that, and it has none.
func (c *Checker) Connect(peers *Peers) { c.peers = peers }

// Check is applier.Config.Check. The error is a *Refusal, a *Difference or ErrStopped.
func (c *Checker) Check(results applier.Results) error {
	for i := range results.Entries {
		e := &results.Entries[i]
		hash := c.hasher.Hash(e.Index, e.Outcome)
		var err error
		// The hash is 0 unless the application was called.
		if hash != 0 && results.Mark.Failed(e.Outcome.Result) {
			reason := results.Mark.Reason(e.Data)
			err = c.checkUndecodable(command{index: e.Index, hash: hash}, reason, results.Requests[i] != 0)
		} else {
			err = c.checkResult(e, hash)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *Checker) checkResult(e *rsm.Logged, hash uint64) error {
	earlier := c.config.Journal.add(e.Index, hash)
	if earlier == 0 || earlier == hash {
		return nil
	}
	// The record is that of another log, such as the one before a recovery.
	if resulthash.CommandsDiffer(earlier, hash) {
		return nil
	}
	difference := &Difference{Index: e.Index}
	if c.config.Strict {
		return difference
	}
	c.mu.Lock()
	first := c.report.Differs == 0
	if first {
		c.report.Differs = e.Index
	}
	report := c.report
	c.mu.Unlock()
	if first {
		c.config.Logger.Warn(report.difference(), "group", c.config.GroupID, "index", e.Index)
	}
	return nil
}

// checkUndecodable applies the rule of the package comment. proposed means that this
// process has proposed the command.
func (c *Checker) checkUndecodable(cmd command, reason string, proposed bool) error {
	found := cmd.compareWith(c.config.Journal.get(cmd.index))
	var by machine.NodeID
	var err error
	switch {
	case found != unknown:
	case proposed:
		found = skipped
	case c.peers != nil:
		c.awaited.Store(cmd.index)
		c.config.Suspend(func() { found, by, err = c.peers.find(cmd) })
		c.awaited.Store(0)
	}
	switch {
	case err != nil:
		return err
	case found == executed:
		if by != 0 {
			// That node may be down at the next start.
			c.config.Journal.add(cmd.index, c.peers.hashOf(by, cmd))
		}
		return &Refusal{Index: cmd.index, By: by, Reason: reason, command: cmd}
	case found == skipped:
		c.config.Journal.add(cmd.index, cmd.hash)
	default:
		// A guess must not become the evidence of the next start, or of a peer.
		c.config.Journal.add(cmd.index, 0)
		c.countSkipped(cmd.index, reason)
	}
	return nil
}

func (c *Checker) countSkipped(index uint64, reason string) {
	c.mu.Lock()
	c.report.Skipped++
	if c.report.Skipped == 1 {
		c.report.firstSkipped = index
		c.report.reason = reason
	}
	report := c.report
	c.mu.Unlock()
	// The log gets the 1st, 2nd, 4th, 8th and so on. The status has the exact count.
	if report.Skipped&(report.Skipped-1) == 0 {
		c.config.Logger.Warn(report.skips(), "group", c.config.GroupID, "index", index)
	}
}

// Report returns the findings so far.
func (c *Checker) Report() Report {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.report
}

// Awaited returns the index of the undecodable command about which the Checker is asking
// the peers, or 0. It is safe for concurrent use.
func (c *Checker) Awaited() uint64 { return c.awaited.Load() }

// Problems describes the findings, one sentence each.
func (r Report) Problems() (problems []string) {
	if r.Differs != 0 {
		problems = append(problems, r.difference())
	}
	if r.Skipped != 0 {
		problems = append(problems, r.skips())
	}
	return problems
}

func (r Report) difference() string {
	return fmt.Sprintf("%v, so the application has changed or is not deterministic: "+
		"unless that is intended, %s; see %s",
		&Difference{Index: r.Differs}, r.remedy, Manual)
}

func (r Report) skips() string {
	return fmt.Sprintf("the node has skipped %d undecodable commands, and has no record of whether they were executed before; "+
		"the first is at log index %d (%s): if they were, %s; see %s",
		r.Skipped, r.firstSkipped, r.reason, r.remedy, Manual)
}
