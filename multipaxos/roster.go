package multipaxos

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Roster says who chooses the slots after Index, up to and including that of the
// next roster. The first one comes from Config, and each other one is an entry of
// the log. It must not be changed.
type Roster struct {
	// Index is the slot of the roster, and Follows that of the roster before it. An
	// entry whose roster does not follow the present one has no effect: it is left
	// over from a leader of earlier members.
	Index, Follows Index
	// Members are the voters and learners. Outgoing are those of the roster before.
	Members, Outgoing []replog.Member
	// Phase2 is that of Change. In the first roster it is also 0 if no Change can
	// ask for the quorums of Config.Nodes.
	Phase2 int
	// Seats are the voters of Members and of Outgoing, in ascending order.
	Seats []Seat
	// Retired are all nodes that were ever removed, in ascending order.
	Retired []machine.NodeID

	nodes quorum.System // of the voters
	data  string        // the encoding, "" for the first roster
}

// Seat is an acceptor: a node together with its storage. A node that has lost its
// storage has another Life, and so is another acceptor (P10 in
// [mutants/scenarios.md]).
//
// [mutants/scenarios.md]: https://github.com/tenet-go/tenet/blob/main/mutants/scenarios.md
type Seat struct {
	ID machine.NodeID
	// Life is the Config.Join with which the storage began.
	Life uint64
}

// firstRoster returns the roster of the nodes that found a cluster.
func firstRoster(nodes quorum.System) *Roster {
	r := &Roster{Members: replog.Voters(nodes.Members()...), nodes: nodes}
	for i, m := range r.Members {
		r.Seats = append(r.Seats, Seat{ID: m.ID})
		if same, err := quorumsOf(r.Members, i+1); err == nil && same.String() == nodes.String() {
			r.Phase2 = i + 1
		}
	}
	return r
}

// Nodes returns the voters, and says which of them are enough.
func (r *Roster) Nodes() quorum.System { return r.nodes }

// vote returns what the answer of an acceptor counts for: nothing, unless it is a
// voter.
func (r *Roster) vote(s Seat) quorum.Set {
	if !slices.Contains(r.Seats, s) {
		return 0
	}
	return r.nodes.Add(0, s.ID)
}

// life returns the life of a node's seat, or 0 if it has none.
func (r *Roster) life(id machine.NodeID) uint64 {
	for _, s := range r.Seats {
		if s.ID == id {
			return s.Life
		}
	}
	return 0
}

// next returns the first roster among the entries that follows r, or nil. first
// is the slot of the first entry.
func (r *Roster) next(first Index, entries []Entry) *Roster {
	for i := range entries {
		if e := &entries[i]; e.Ballot.Round == 0 && e.IsRoster() { // the first test saves a copy of the entry
			if next, err := DecodeRoster(e.Data); err == nil && next.Follows == r.Index && next.Index == first+Index(i) {
				return next
			}
		}
	}
	return nil
}

// after returns the roster after chosen entries.
func (r *Roster) after(first Index, entries []Entry) *Roster {
	for {
		next := r.next(first, entries)
		if next == nil {
			return r
		}
		r, first, entries = next, next.Index+1, entries[next.Index+1-first:]
	}
}

// or returns the roster that a snapshot has, or r if it has none.
func (r *Roster) or(data string) *Roster {
	if data == "" {
		return r
	}
	if of, err := DecodeRoster(data); err == nil {
		return of
	}
	return r
}

// rosterAt returns the roster of a snapshot at slot to, from that of an earlier
// one.
func (l *log) rosterAt(to, earlier Index, data string) string {
	return new(Roster).or(data).after(earlier+1, l.between(earlier+1, to)).data
}

// fits reports whether data is the encoding of a roster up to a slot.
func fits(data string, last Index) bool {
	if data == "" {
		return true
	}
	r, err := DecodeRoster(data)
	return err == nil && r.Index <= last
}

// quorumsOf returns the quorums of the voters among the members.
func quorumsOf(members []replog.Member, phase2 int) (quorum.System, error) {
	var voters []machine.NodeID
	for _, m := range members {
		switch m.Kind {
		case replog.Voter:
			voters = append(voters, m.ID)
		case replog.Witness:
			return quorum.System{}, fmt.Errorf("node %d is a witness, expected a voter or a learner: Multi-Paxos has no witnesses", m.ID)
		case replog.Learner:
		}
	}
	if phase2 == 0 {
		return quorum.Majority(voters...)
	}
	return quorum.Flexible(len(voters)+1-phase2, phase2, voters...)
}

// Entry returns the entry that has the roster.
func (r *Roster) Entry() Entry {
	b := wire.AppendUint(wire.AppendUint(wire.AppendUint(nil, r.Index), r.Follows), uint64(r.Phase2))
	b = wire.AppendUint(b, uint64(len(r.Seats)))
	for _, s := range r.Seats {
		b = wire.AppendUint(wire.AppendUint(b, s.ID), s.Life)
	}
	b = wire.AppendUintList(b, r.Retired)
	return Entry{Data: string(appendMembers(appendMembers(b, r.Members), r.Outgoing))}
}

func appendMembers(b []byte, members []replog.Member) []byte {
	return wire.AppendString(b, string(replog.AppendMembers(nil, members)))
}

// DecodeRoster decodes the Data of an entry that is a roster.
func DecodeRoster(data string) (*Roster, error) {
	in := wire.NewReader([]byte(data))
	r := &Roster{Index: readIndex(in), Follows: readIndex(in), data: data}
	r.Phase2 = int(min(in.Uvarint("the size of quorums"), quorum.MostMembers+1))
	for range in.CountOf("the number of seats", 2) {
		r.Seats = append(r.Seats, Seat{in.Node(), readLife(in)})
	}
	for range in.Count("the number of removed nodes") {
		r.Retired = append(r.Retired, in.Node())
	}
	r.Members, r.Outgoing = readMembers(in), readMembers(in)
	if r.Follows >= r.Index {
		in.Fail("slot %d follows slot %d, expected an earlier one", r.Index, r.Follows)
	}
	err := in.End()
	if err == nil {
		r.nodes, err = quorumsOf(r.Members, r.Phase2)
	}
	if err != nil {
		return nil, fmt.Errorf("roster: %w", err)
	}
	return r, nil
}

func readMembers(r *wire.Reader) []replog.Member {
	members, rest, err := replog.CutMembers(r.String("the members"))
	if err != nil {
		r.Fail("%v", err)
	} else if rest != "" {
		r.Fail("%d bytes follow the members, expected none", len(rest))
	}
	return members
}

func (r *Roster) String() string {
	text := fmt.Sprintf("roster %d %v after %d %v, seats %v", r.Index, r.Members, r.Follows, r.Outgoing, r.Seats)
	return text + unlessZero(", phase 2 by %d", r.Phase2) + fmt.Sprintf(", retired %v", r.Retired)
}

// withLearners returns the members, and as learners those of more that are not
// among them.
func withLearners(members, more []replog.Member) []replog.Member {
	if len(more) == 0 {
		return members
	}
	all := slices.Clone(members)
	for _, m := range more {
		if _, ok := replog.Find(members, m.ID); !ok {
			m.Kind = replog.Learner
			all = append(all, m)
		}
	}
	slices.SortFunc(all, func(a, b replog.Member) int { return cmp.Compare(a.ID, b.ID) })
	return all
}
