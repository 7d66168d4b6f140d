package multipaxos

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/machine"
)

// Describe returns the state in lines of text, one fact a line, for people.
func (n *Node) Describe() []string {
	lines := []string{
		fmt.Sprintf("%v, promised %v, leader %d", n.role, n.promised, n.leader),
		n.log.describe(),
		fmt.Sprintf("chosen to %d", n.chosen),
	}
	lines = append(lines, describeSnapshots(n.snapshot, n.incoming)...)
	lines = append(lines, n.describeMembership()...)
	switch n.role {
	case Canvassing:
		lines = append(lines, fmt.Sprintf("supported by %v", n.Answers()))
	case Preparing:
		lines = append(lines, fmt.Sprintf("promised by %v, highest votes (%s)", n.Answers(), listed(n.Highest())))
	case Follower, Leader:
	}
	for _, p := range n.proposals {
		lines = append(lines, fmt.Sprintf("request %d waits for %d of round %d", p.ID, p.Index, p.Round))
	}
	if n.lead == nil {
		return lines
	}
	lines = append(lines, fmt.Sprintf("written to %d, durable to %d", n.lead.written, n.lead.stable))
	for i := n.chosen + 1; i <= n.lead.written; i++ {
		lines = append(lines, fmt.Sprintf("slot %d accepted by %v", i, n.Accepted(i)))
	}
	if to, ok := n.Transferring(); ok {
		lines = append(lines, fmt.Sprintf("hands over to %d, request %d", to, n.lead.transfer.id))
	}
	for i := range n.lead.followers {
		lines = append(lines, n.lead.followers[i].describe())
	}
	for _, r := range n.lead.reads.Waiting {
		lines = append(lines, fmt.Sprintf("read %d of node %d waits for %d, round %d", r.ID, r.From, r.Index, r.Round))
	}
	return lines
}

// Describe returns the state of the storage in lines of text, for people.
func (s *Storage) Describe() []string {
	lines := []string{fmt.Sprintf("promised %v", s.promised), s.log.describe(), fmt.Sprintf("chosen to %d", s.chosen)}
	return append(lines, describeSnapshots(s.snapshot, s.incoming)...)
}

func (l *log) describe() string {
	return fmt.Sprintf("votes after %d: (%s)", l.base, listed(l.all()))
}

func describeSnapshots(s machine.Blob, in Incoming) (lines []string) {
	if s.Index > 0 {
		lines = append(lines, fmt.Sprintf("snapshot %v", s))
	}
	if in.Offset > 0 {
		lines = append(lines, fmt.Sprintf("incoming snapshot %v, to byte %d", in.Snapshot, in.Offset))
	}
	return lines
}

// describe returns what a leader knows of a follower in words.
func (f *follower) describe() string {
	words := []string{fmt.Sprintf("follower %d: %v, match %d", f.id, f.sending, f.match)}
	switch f.sending {
	case Replicate:
		words = append(words, fmt.Sprintf("next %d", f.next))
	case Snapshot:
		words = append(words, fmt.Sprintf("byte %d", f.offset))
	case Probe:
	}
	for _, fact := range []struct {
		is   bool
		word string
	}{
		{f.late, "late"}, {f.paused, "paused"}, {f.stalled, "stalled"}, {f.round > 0, fmt.Sprintf("round %d", f.round)},
		{!f.active, "silent"}, {f.self == 0, "does not count"}, {f.lost, "has lost what it had accepted"},
	} {
		if fact.is {
			words = append(words, fact.word)
		}
	}
	return strings.Join(words, ", ")
}

// describeRoster returns an encoded roster in words, and "" for the first one.
func describeRoster(data string) string {
	if r, err := DecodeRoster(data); err == nil {
		return "(" + r.String() + ")"
	}
	return unlessZero("%q", data)
}

// unlessZero formats v, or returns "" for the zero value.
func unlessZero[T comparable](format string, v T) string {
	var zero T
	if v == zero {
		return ""
	}
	return fmt.Sprintf(format, v)
}

// describeMembership returns what differs from a cluster as it was founded, without
// leases.
func (n *Node) describeMembership() []string {
	lines := []string{describeRoster(n.roster.data), unlessZero("life %d", n.life), unlessZero("removed: %t", n.removed), unlessZero("grant %+v", n.grant)}
	if l := n.lead; l != nil {
		lines = append(lines, unlessZero("stops at %d", l.stop), unlessZero("lease %+v", l.lease))
		if l.change.id != 0 {
			lines = append(lines, fmt.Sprintf("request %d: %v", l.change.id, l.change.Change))
		}
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}
