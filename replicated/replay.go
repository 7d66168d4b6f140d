package replicated

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/replicated/internal/replay"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrReplayDiffers means that a node has stopped, because a command had another result
// than when the node first executed it. The node has neither served nor stored that result,
// so the earlier build continues with all data. See [Typed.Apply] for the changes that do
// not count.
var ErrReplayDiffers = errors.New("the replay of the log differs")

// UndecodableError reports that [Typed] cannot decode a command that was executed before,
// by this node or by another one, or that an earlier build may have executed.
// Skipping the command would lose its effect, so the node does not serve, and stores nothing
// of its state. Its data is intact: a build that can decode the command continues with all of it.
//
// The node logs this error, and Ready and Read return it. The node then stops, unless
// the cluster still needs its vote. Node.Err and Node.Wait then return the error too.
//
// It does not match [ErrUndecodable], which is about the caller's own command.
type UndecodableError struct {
	// Group is the application's group ID, and Index the log index of the command.
	Group, Index uint64
	// Reason is the decoder's complaint.
	Reason string

	refusal *replay.Refusal
}

func (e *UndecodableError) Error() string {
	if e.refusal != nil && e.refusal.IsDoubt {
		return fmt.Sprintf("replicated: this build cannot decode the command at log index %d of group %d, "+
			"and no node has a record of whether the earlier build has executed it: %s; "+
			"no data is lost: start the earlier build, or add the command's former type to Typed.Former; "+
			`to drop the command, stop all nodes, and run "tenet node unblock --dir DIR replay" on each; see %s`,
			e.Index, e.Group, e.Reason, replay.Manual)
	}
	return fmt.Sprintf("replicated: this build cannot decode the command at log index %d of group %d, which was executed before: %s; "+
		"no data is lost: start the build that has executed it, or add the command's former type to Typed.Former; see %s",
		e.Index, e.Group, e.Reason, replay.Manual)
}

// openJournal reads the record of earlier results. stored is the state of the log at the start.
func (s *Server) openJournal(n *Node, stored replog.State) error {
	snapshot := stored.Snapshot.Index
	dir, err := n.host.Internal(private.Key{}).GroupDir(n.number)
	if err != nil {
		return fmt.Errorf("replicated: open the directory of group %d: %w", n.number, fileerr.Explain(err))
	}
	directoryID := n.host.Identity().Folder
	n.journal, err = replay.OpenJournal(n.rt, replay.JournalConfig{
		GroupID:  n.number,
		Logger:   n.config.Logger,
		Dir:      dir,
		Owner:    directoryID[:],
		Snapshot: snapshot,
		SnapshotNow: func() uint64 {
			log, _ := n.logNow() // the index is 0 if the node has stopped
			return log.Snapshot.Index
		},
		LogEnd:  stored.Last,
		Build:   replay.BuildOf(n.app),
		Groups:  s.groupCount,
		Stopped: n.group.Stopped(),
	})
	if err != nil {
		return err
	}
	n.checker = replay.NewChecker(replay.Config{
		Persistent: n.database != nil,
		GroupID:    n.number,
		Logger:     n.config.Logger,
		Tolerant:   n.config.TolerateDivergence,
		Journal:    n.journal,
		IsFinal:    n.host.IsFinal,
		Runs:       n.runs,
		Suspend:    n.applier.Suspend,
	})
	// A node that has run before may have another build now.
	if snapshot > 0 || n.journal.Last() > 0 {
		n.comparison.HoldFirstSnapshot()
	}
	return nil
}

func (s *Server) groupCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.nodes)
}

// startJournal starts the goroutines that keep the journal.
func (n *Node) startJournal() {
	// The data directory stays locked until the last write.
	n.life.Go(func() { n.host.Internal(private.Key{}).Hold(n.journal.Run) })
	if _, mayBeCold := n.log.Codec().(vr.Codec); mayBeCold {
		n.life.Go(func() { replay.CopyWhileCold(n.rt, n.journal, n.replayPeers(), n.config.ElectionTimeout) })
	}
}

// The next three methods are callbacks of parts that are created before the journal.

func (n *Node) prepareEntries(entries []rsm.Logged) { n.checker.Prepare(entries) }

func (n *Node) flushJournal() { n.journal.Flush() }

func (n *Node) recall(after uint64, limit int) (from uint64, hashes []uint64) {
	return n.journal.Recall(after, limit)
}

// refusal returns the UndecodableError of a node that has one.
func (n *Node) refusal() error {
	if e := n.refused.Load(); e != nil {
		return e
	}
	return nil
}

func (n *Node) replayPeers() replay.PeersConfig {
	return replay.PeersConfig{
		Inquirer:  n.comparison,
		View:      n.views.Current,
		Connected: n.connected,
		IsFinal:   n.host.IsFinal,
		Stopped:   n.group.Stopped(),
	}
}

// checkResults is applier.Config.Check.
func (n *Node) checkResults(results applier.Results) error {
	err := n.checker.Check(results)
	if err == nil {
		return nil
	}
	if refusal, ok := errors.AsType[*replay.Refusal](err); ok {
		e := &UndecodableError{Group: n.number, Index: refusal.Index, Reason: refusal.Reason, refusal: refusal}
		n.refused.Store(e)
		// The node may keep voting for long, and its stop is logged only then.
		n.config.Logger.Error("the node does not serve", "error", e)
		return applierOwner{n}.report(e)
	}
	if contradiction, ok := errors.AsType[*replay.Contradiction](err); ok {
		return applierOwner{n}.report(n.divergedAt(contradiction.Index))
	}
	if revival, ok := errors.AsType[*replay.Revival](err); ok {
		return applierOwner{n}.report(fmt.Errorf("replicated: %w in group %d: %w, so the node has stopped and stored nothing of it; "+
			`start the earlier build of the application, and run "tenet node compact" before you deploy this one; see %s`,
			ErrReplayDiffers, n.number, revival, replay.Manual))
	}
	if difference, ok := errors.AsType[*replay.Difference](err); ok {
		return applierOwner{n}.report(fmt.Errorf("replicated: %w in group %d: %w; "+
			"the node has not stored that result: start the earlier build, or let Apply depend only on the commands and the snapshot; "+
			`to accept the other results and the state that they lead to, run "tenet node unblock --dir DIR replay"; see %s`,
			ErrReplayDiffers, n.number, difference, replay.ResultManual))
	}
	return err
}

// describeReplay adds the findings of the checker to a status.
func (n *Node) describeReplay(s *Status) {
	report := n.checker.Report()
	s.ReplayDiffers = report.Differs
	s.Skipped = report.Skipped
	s.Warnings = append(s.Warnings, report.Problems()...)
	if refusal := n.refused.Load(); refusal != nil {
		s.Undecodable = refusal.Index
		s.Warnings = append(s.Warnings, refusal.Error())
	}
	if index := n.checker.Awaited(); index != 0 && s.Slow {
		s.Warnings = append(s.Warnings, fmt.Sprintf(
			"the node cannot decode the command at log index %d, and waits for its peers to learn whether it was executed", index))
	}
}
