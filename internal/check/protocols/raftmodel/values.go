package raftmodel

import (
	"strconv"
	"time"

	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
	"github.com/tenet-go/tenet/tla/value"
)

func elections(g *Ghost) value.Value {
	return specmap.Set(g.Elections, func(e Election) value.Value { return value.Tuple(value.Number(e.Term), value.Number(e.Leader)) })
}

func committed(g *Ghost) value.Value {
	all := make([]value.Value, g.Committed.Len())
	for i := range all {
		e := g.Committed.At(raft.Index(i + 1))
		all[i] = entryRecord(e.Entry, "at", value.Number(e.At))
	}
	return value.Tuple(all...)
}

func entriesValue(entries []raft.Entry) value.Value {
	return specmap.Tuple(entries, func(e raft.Entry) value.Value { return entryRecord(e) })
}

func entryRecord(e raft.Entry, more ...any) value.Value {
	if e.Kind == raft.Members {
		more = append(more, "members", membersValue(e.Data))
	}
	return value.RecordOf(append(more, "term", value.Number(e.Term), "value", entryValue(e))...)
}

func membersValue(data string, more ...any) value.Value {
	c := DecodeConfiguration(data)
	cluster := func(m []replog.Member) value.Value {
		return value.RecordOf("voters", value.Numbers(OfKind(m, replog.Voter)), "learners", value.Numbers(OfKind(m, replog.Learner)),
			"witnesses", value.Numbers(OfKind(m, replog.Witness)))
	}
	return value.RecordOf(append(more, "phase", value.String(c.Phase.String()), "old", cluster(c.Old), "new", cluster(c.New), "gone", value.Numbers(c.Gone))...)
}

// ticks returns a reading of a clock, or -1 for one that is not known.
func ticks(d time.Duration) value.Value {
	if d < 0 {
		return value.Int(-1)
	}
	return value.Number(d / unit)
}

// entryValue returns the number of the command, -1 if it is withheld, or 0 for
// other entries.
func entryValue(e raft.Entry) value.Value {
	if e.Kind == raft.Withheld {
		return value.Int(-1)
	}
	if e.Kind != raft.Command {
		return value.Int(0)
	}
	command, err := strconv.Atoi(e.Data)
	if err != nil {
		panic("rafttest: an unknown command, " + e.Data)
	}
	return value.Int(int64(command))
}

func snapshotValue(s raft.SnapshotMeta) value.Value {
	fields := []any{"index", value.Number(s.Index), "term", value.Number(s.Term), "handle", value.Number(s.Handle)}
	if s.MembersIndex > 0 {
		fields = append(fields, "members", membersValue(s.Members, "index", value.Number(s.MembersIndex)))
	}
	return value.RecordOf(fields...)
}

func incomingValue(i raft.Incoming) value.Value {
	return value.RecordOf("snapshot", snapshotValue(i.Snapshot), "offset", value.Number(i.Offset))
}

func place(index raft.Index, term raft.Term) value.Value {
	return value.RecordOf("index", value.Number(index), "term", value.Number(term))
}
