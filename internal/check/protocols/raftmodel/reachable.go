package raftmodel

import (
	"errors"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/progress"
)

// reachability returns the situations that must be seen within the bounds. If
// they were not seen, the safety properties would say little.
func reachability(c *Config) []explore.Property {
	all := []explore.Property{props.GoalOf("a node leads", someNode(func(n *raft.Node) bool { return n.Role() == raft.Leader }))}
	add := func(when bool, name string, holds func(w *World) bool) {
		if when {
			all = append(all, props.GoalOf(name, holds))
		}
	}
	for _, s := range slices.Compact(slices.Sorted(slices.Values(c.Reaches))) {
		add(true, string(s), Situations[s])
	}
	add(c.Commands > 0, "a client is told that its command is applied", toldOf(ToldApplied))
	add(c.Reads > 0, "a read is answered", someRead(func(r *Read) bool { return len(r.Answers) > 0 }))
	return all
}

// Situation is the name of a reachability goal.
type Situation string

// The reachability goals.
const (
	ToldNotAppliedSeen  Situation = "a client is told that its command is not applied"
	ToldUnknownSeen     Situation = "a client is told that nobody knows"
	AppliedTwiceSeen    Situation = "a command is committed twice"
	TwoLeadersSeen      Situation = "two nodes lead, in different terms"
	ForwardedReadSeen   Situation = "a follower's read is answered"
	FailedReadSeen      Situation = "a read fails"
	PreCandidateSeen    Situation = "a node asks before it begins a term"
	SteppedDownSeen     Situation = "a leader has stepped down in its term"
	ConflictSeen        Situation = "a log on disk conflicts with the leader's"
	OverwritingSeen     Situation = "entries are overwritten while the write of others in their place is in flight"
	OlderTermSeen       Situation = "a leader has entries of an older term that a quorum has, and are not committed"
	PipelineSeen        Situation = "two messages with entries are on their way to a follower"
	SendingSnapshotSeen Situation = "a follower is sent a snapshot"
	HalfSnapshotSeen    Situation = "half a snapshot is in storage"
	InstalledSeen       Situation = "a snapshot of another node is installed"
	StaleRoundSeen      Situation = "a read waits for a newer round than was answered"
	EverybodyHasSeen    Situation = "all nodes have applied a command"
	TooMuchSeen         Situation = "a leader refuses proposals, since too much is uncommitted"
	ChangedSeen         Situation = "a leader has committed the final members"
	RemovedSeen         Situation = "a node has stopped, since it is removed"
	SuccessorSeen       Situation = "a second leader has committed an entry"
	RelianceSeen        Situation = "a witness has a command that its leader has not committed"
	LeaseSeen           Situation = "a leader has a lease"
	OldLeaseSeen        Situation = "a leader has a lease after the next one is elected"
	QuietSeen           Situation = "all nodes are quiet"
	RepairedSeen        Situation = "a node that has lost its storage votes again"
	InheritedSeen       Situation = "a leader commits the command of another leader"
	ReadInChangeSeen    Situation = "a read that began in a joint configuration is answered"
)

// Situations has the predicate of each reachability goal.
var Situations = map[Situation]func(w *World) bool{
	ToldNotAppliedSeen: toldOf(ToldNotApplied),
	ToldUnknownSeen:    toldOf(ToldUnknown),
	AppliedTwiceSeen:   appliedTwice,
	TwoLeadersSeen: func(w *World) bool {
		leaders := 0
		for _, n := range w.Running() {
			leaders += boolean(n.Role() == raft.Leader)
		}
		return leaders > 1
	},
	ForwardedReadSeen: func(w *World) bool {
		return props.SomeMessage(w.Inboxes, func(_ explore.Envelope, m raft.ReadResponse) bool {
			return len(w.ghost().Reads[w.ghost().ReadOf(m.ID)-1].Answers) > 0
		})
	},
	FailedReadSeen:      someRead(func(r *Read) bool { return r.Failed }),
	PreCandidateSeen:    someNode(func(n *raft.Node) bool { return n.Role() == raft.PreCandidate }),
	SteppedDownSeen:     func(w *World) bool { return slices.Contains(w.History().SteppedDown, true) },
	ConflictSeen:        conflicts,
	OverwritingSeen:     overwrites,
	OlderTermSeen:       olderTerm,
	PipelineSeen:        someFollower(func(f *progress.Follower) bool { return f.Inflight.Len() > 1 }),
	SendingSnapshotSeen: someFollower(func(f *progress.Follower) bool { return f.State == progress.Snapshot }),
	HalfSnapshotSeen: func(w *World) bool {
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return StorageOf(n).Incoming().Offset > 0 })
	},
	InstalledSeen: func(w *World) bool {
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool {
			s := StorageOf(n).Snapshot()
			return s.Index > 0 && s.Handle != uint64(n.ID)
		})
	},
	StaleRoundSeen: someNode(func(n *raft.Node) bool {
		for _, r := range n.Reads() {
			for f := range n.Followers() {
				if f.Round > 0 && f.Round < r.Round {
					return true
				}
			}
		}
		return false
	}),
	EverybodyHasSeen: func(w *World) bool {
		for _, applied := range w.History().Applied {
			if applied < w.History().Committed.Len() {
				return false
			}
		}
		return toldOf(ToldApplied)(w)
	},
	TooMuchSeen: someNode(func(n *raft.Node) bool {
		return n.Role() == raft.Leader && errors.Is(n.Check(raft.Propose{Data: logmodel.Data(1)}), raft.ErrTooMuch)
	}),
	ChangedSeen: someNode(func(n *raft.Node) bool {
		return n.Role() == raft.Leader && n.Membership().Index > 0 && !n.Membership().Changing
	}),
	RemovedSeen: someNode(func(n *raft.Node) bool { return n.Standing().Removed }),
	SuccessorSeen: func(w *World) bool {
		h := w.History()
		return len(h.Elections) > 1 && h.Committed.Len() > 0 && h.Committed.At(h.Committed.Len()).Term > h.Elections[0].Term
	},
	RelianceSeen: func(w *World) bool {
		return someNode(func(n *raft.Node) bool {
			log := viewOf(n)
			e, _ := log.At(w.History().Committed.Len() + 1)
			return e.Kind == raft.Withheld
		})(w)
	},
	LeaseSeen: func(w *World) bool { return slices.ContainsFunc(w.Nodes, hasLease) },
	OldLeaseSeen: func(w *World) bool {
		elections := w.History().Elections
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return hasLease(n) && NodeOf(n).Term() < elections[len(elections)-1].Term })
	},
	QuietSeen: func(w *World) bool {
		return !slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return !n.Up() || len(n.Timers) > 0 })
	},
	InheritedSeen: func(w *World) bool {
		h := w.History()
		for i := raft.Index(1); i <= h.Committed.Len(); i++ {
			e := h.Committed.At(i)
			for _, took := range h.Elections {
				if e.Kind == raft.Command && took.Term == e.Term && e.At > e.Term && !slices.Contains(h.Elections, Election{e.At, took.Leader}) {
					return true
				}
			}
		}
		return false
	},
	ReadInChangeSeen: func(w *World) bool {
		log := &w.History().Committed
		return someRead(func(r *Read) bool {
			return len(r.Answers) > 0 && r.From > 0 && log.At(r.From).Kind == raft.Members && DecodeConfiguration(log.At(r.From).Data).Phase == raft.Joint
		})(w)
	},
	RepairedSeen: func(w *World) bool {
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { return forgets(n) && StorageOf(n).Standing().Repair == 0 })
	},
}

func hasLease(n *explore.Node) bool { return n.Up() && n.Clock.Now < NodeOf(n).Duties().Lease.Until }

func someNode(holds func(n *raft.Node) bool) func(w *World) bool {
	return func(w *World) bool { return props.SomeMachine(holds)(w.World) }
}

func someFollower(holds func(f *progress.Follower) bool) func(w *World) bool {
	return someNode(func(n *raft.Node) bool {
		for f := range n.Followers() {
			if holds(&f) {
				return true
			}
		}
		return false
	})
}

func someRead(holds func(r *Read) bool) func(w *World) bool {
	return func(w *World) bool {
		return slices.ContainsFunc(w.ghost().Reads, func(r Read) bool { return holds(&r) })
	}
}

func toldOf(fate Telling) func(w *World) bool {
	return func(w *World) bool { return w.ghost().Told(fate) }
}

func appliedTwice(w *World) bool {
	committed := &w.History().Committed
	for i := raft.Index(1); i <= committed.Len(); i++ {
		for j := i + 1; j <= committed.Len(); j++ {
			if a, b := committed.At(i), committed.At(j); a.Kind == raft.Command && b.Kind == raft.Command && a.Data == b.Data {
				return true
			}
		}
	}
	return false
}

func conflicts(w *World) bool {
	for _, leader := range w.Running() {
		if leader.Role() != raft.Leader {
			continue
		}
		own := viewOf(leader)
		for _, n := range w.Nodes {
			stored := StoredView(StorageOf(n))
			for i := max(own.Base, stored.Base) + 1; i <= min(own.Last(), stored.Last()); i++ {
				if e, _ := own.At(i); !stored.has(i, e) {
					return true
				}
			}
		}
	}
	return false
}

func overwrites(w *World) bool {
	for _, n := range w.Nodes {
		last := raft.Index(0)
		for _, batch := range n.Unsynced {
			for _, r := range batch.Records {
				a, ok := r.(raft.Append)
				if !ok {
					continue
				}
				if last > a.PrevIndex {
					return true
				}
				last = a.PrevIndex + raft.Index(len(a.Entries))
			}
		}
	}
	return false
}

func olderTerm(w *World) bool {
	for _, leader := range w.Running() {
		if leader.Role() != raft.Leader {
			continue
		}
		last := leader.Start() - 1
		if last <= leader.Commit() {
			continue
		}
		log, has := viewOf(leader), 1
		e, _ := log.At(last)
		for f := range leader.Followers() {
			has += boolean(f.Match >= last)
		}
		if has >= QuorumSize(len(w.Nodes)) && e.Term < leader.Term() {
			return true
		}
	}
	return false
}
