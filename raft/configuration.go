package raft

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Phase says how far a change of the members has come.
type Phase uint8

// The phases. A change leaves out those that it does not need.
const (
	// CatchingUp means that the old members decide, while the new ones get the
	// log (thesis §4.2.1).
	CatchingUp Phase = iota
	// Joint means that a quorum is a majority of the old members together with
	// a majority of the new ones (Raft §6).
	Joint
	// Final means that the new members decide.
	Final
)

func (p Phase) String() string { return [...]string{"catching up", "joint", "final"}[p] }

// Configuration is a step from the Old members to the New ones. It is the data
// of an entry of the kind Members. A node uses the last one in its log,
// committed or not (Raft §6).
type Configuration struct {
	Phase    Phase
	Old, New []replog.Member
	// Gone are all nodes that were ever removed, in order. Their numbers are
	// not used again.
	Gone []machine.NodeID
}

// Data returns the data of the entry.
func (c Configuration) Data() string {
	b := append(replog.AppendMembers(replog.AppendMembers(nil, c.Old), c.New), byte(c.Phase))
	b = wire.AppendUintList(b, c.Gone)
	return string(b)
}

// DecodeConfiguration is the inverse of Configuration.Data.
func DecodeConfiguration(data string) (Configuration, error) {
	var c Configuration
	for _, list := range [...]*[]replog.Member{&c.Old, &c.New} {
		var err error
		*list, data, err = replog.CutMembers(data)
		if err = cmp.Or(err, checkMembers(*list)); err != nil {
			return Configuration{}, fmt.Errorf("raft: %w", err)
		}
	}
	r := wire.NewReader([]byte(data))
	if c.Phase = Phase(r.Byte("the phase")); c.Phase > Final {
		r.Fail("%d is not a known phase", c.Phase)
	}
	for i := range r.Count("the number of removed nodes") {
		if c.Gone = append(c.Gone, r.Node()); i > 0 && c.Gone[i] <= c.Gone[i-1] {
			r.Fail("removed node %d follows node %d, expected a higher node ID", c.Gone[i], c.Gone[i-1])
		}
	}
	return wire.Finish(r, "raft: members", c)
}

// checkMembers returns an error unless a cluster can have these members. Every
// quorum must have a node with the data.
func checkMembers(members []replog.Member) error {
	if err := replog.CheckMembers(members); err != nil {
		return err
	}
	var count [replog.Witness + 1]int
	for _, m := range members {
		count[m.Kind]++
	}
	if count[replog.Witness] >= count[replog.Voter] {
		return fmt.Errorf("%w: %d of them are witnesses, expected fewer than the %d voters", ErrMembers, count[replog.Witness], count[replog.Voter])
	}
	return nil
}

func (c Configuration) String() string {
	text := fmt.Sprintf("%v %s to %s", c.Phase, named(c.Old), named(c.New))
	if len(c.Gone) > 0 {
		text += fmt.Sprintf(", gone %v", c.Gone)
	}
	return text
}

func named(members []replog.Member) string {
	words := make([]string, len(members))
	for i, m := range members {
		words[i] = strings.TrimPrefix(m.String(), "voter ")
	}
	return "{" + strings.Join(words, ", ") + "}"
}

// members is a configuration at its place in the log, with what follows from
// it. It is immutable.
type members struct {
	Configuration
	index Index  // of the entry, 0 for those of Config
	data  string // of the entry, "" for those of Config

	quorum    quorum.Joint
	all       []replog.Member // who gets the log, in order; a voter that catches up is a learner
	witnesses []machine.NodeID
}

func newMembers(c Configuration, index Index, data string) *members {
	m := &members{Configuration: c, index: index, data: data}
	switch c.Phase {
	case CatchingUp:
		m.quorum, m.all = quorum.Joint{voting(c.Old)}, union(c.Old, c.New)
		for i := range m.all {
			if a := &m.all[i]; a.Kind == replog.Voter && !m.quorum.Has(a.ID) {
				a.Kind = replog.Learner
			}
		}
	case Joint:
		m.quorum, m.all = quorum.Joint{voting(c.Old), voting(c.New)}, union(c.Old, c.New)
	case Final:
		m.quorum, m.all = quorum.Joint{voting(c.New)}, c.New
	}
	for _, a := range m.all {
		if a.Kind == replog.Witness {
			m.witnesses = append(m.witnesses, a.ID)
		}
	}
	return m
}

// decodedMembers returns the members of data that was checked when it arrived.
func decodedMembers(data string, index Index) *members {
	c, err := DecodeConfiguration(data)
	if err != nil {
		panic(fmt.Sprintf("raft: invalid membership entry in the log at index %d: %v", index, err))
	}
	return newMembers(c, index, data)
}

// next returns the data of a configuration that follows m. The members that it
// leaves out are gone.
func (m *members) next(phase Phase, from, to []replog.Member) string {
	gone := slices.Clone(m.Gone)
	for _, a := range m.all {
		stays := isMember(to, a.ID) || phase != Final && isMember(from, a.ID)
		if !stays {
			gone = append(gone, a.ID)
		}
	}
	slices.Sort(gone)
	return Configuration{phase, from, to, gone}.Data()
}

// voting returns the members that count for quorums.
func voting(members []replog.Member) (ids quorum.Majority) {
	for _, m := range members {
		if m.Kind != replog.Learner {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// union returns a, which is in order, with the other nodes of b at their places.
func union(a, b []replog.Member) []replog.Member {
	all := slices.Clone(a)
	for _, m := range b {
		at := sort.Search(len(all), func(i int) bool { return all[i].ID >= m.ID })
		if at == len(all) || all[at].ID != m.ID {
			all = slices.Insert(all, at, m)
		}
	}
	return all
}

// without returns the nodes of a that are not in b.
func without(a, b []replog.Member) []replog.Member {
	return slices.DeleteFunc(slices.Clone(a), func(m replog.Member) bool { return isMember(b, m.ID) })
}

func isMember(members []replog.Member, id machine.NodeID) bool {
	_, ok := replog.Find(members, id)
	return ok
}

func isVoter(members []replog.Member, id machine.NodeID) bool {
	m, ok := replog.Find(members, id)
	return ok && m.Kind == replog.Voter
}
