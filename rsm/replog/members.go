package replog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// The reasons why a leader refuses a membership change.
var (
	// ErrMembers means that the membership is invalid. Do not retry.
	ErrMembers = errors.New("invalid members")
	// ErrChanging means that another change is in progress. Retry soon.
	ErrChanging = errors.New("another membership change is in progress")
)

// The limits of a list of members.
const (
	// MostMembers is the largest number of voters and witnesses.
	MostMembers = 64
	// MostWithLearners is the largest number of members of all kinds.
	MostWithLearners = 1024
	// MostAddressBytes is the length of the longest address.
	MostAddressBytes = 1024
)

func (m Member) String() string {
	if m.Address == "" {
		return fmt.Sprintf("%v %d", m.Kind, m.ID)
	}
	return fmt.Sprintf("%v %d at %q", m.Kind, m.ID, m.Address)
}

// Voters returns the nodes as members of the kind Voter, without addresses.
func Voters(ids ...machine.NodeID) []Member {
	var members []Member
	for _, id := range ids {
		members = append(members, Member{ID: id})
	}
	return members
}

// Find returns the member with the given node ID.
func Find(members []Member, id machine.NodeID) (Member, bool) {
	for _, m := range members {
		if m.ID == id {
			return m, true
		}
	}
	return Member{}, false
}

// CheckMembers validates a membership. Node IDs must be nonzero and ascending,
// kinds must be valid, there must be a Voter, and the list must be within the
// limits. The error matches ErrMembers.
func CheckMembers(members []Member) error {
	if err := checkSize(members, ""); err != nil {
		return err
	}
	before, voter := machine.NodeID(0), false
	for _, m := range members {
		switch {
		case m.ID == 0:
			return invalid("there is a node 0, expected node IDs of at least 1")
		case m.ID <= before:
			return invalid("node %d follows node %d, expected each once, in ascending order", m.ID, before)
		case m.Kind > Witness:
			return invalid("node %d has %v, expected a voter, a learner or a witness", m.ID, m.Kind)
		case len(m.Address) > MostAddressBytes:
			return invalid("the address of node %d has %d bytes, expected at most %d", m.ID, len(m.Address), MostAddressBytes)
		}
		before, voter = m.ID, voter || m.Kind == Voter
	}
	if !voter {
		return invalid("there is no voter, expected at least one")
	}
	return nil
}

// CheckChange validates a membership change. It returns an error matching
// ErrMembers if CheckMembers rejects to, if a member changes to or from a
// witness, or if both lists together exceed the limits.
func CheckChange(from, to []Member) error {
	if err := CheckMembers(to); err != nil {
		return err
	}
	together := slices.Clone(from)
	for _, m := range to {
		old, ok := Find(from, m.ID)
		switch {
		case !ok:
			together = append(together, m)
		case (old.Kind == Witness) != (m.Kind == Witness):
			return invalid("node %d is a %v and cannot become a %v: add a node with a new ID", m.ID, old.Kind, m.Kind)
		case old.Kind == Learner:
			together[slices.Index(from, old)] = m
		}
	}
	return checkSize(together, " during the change")
}

func checkSize(members []Member, when string) error {
	voting := 0
	for _, m := range members {
		if m.Kind != Learner {
			voting++
		}
	}
	switch {
	case voting > MostMembers:
		return invalid("there are %d%s, expected at most %d besides learners", voting, when, MostMembers)
	case len(members) > MostWithLearners:
		return invalid("there are %d%s, expected at most %d", len(members), when, MostWithLearners)
	}
	return nil
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMembers, fmt.Sprintf(format, args...))
}

// AppendMembers appends the canonical encoding of a list to b: its length, then
// each member's ID, kind, address length and address.
func AppendMembers(b []byte, members []Member) []byte {
	b = binary.AppendUvarint(b, uint64(len(members)))
	for _, m := range members {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(m.ID)), uint64(m.Kind))
		b = wire.AppendString(b, m.Address)
	}
	return b
}

// CutMembers decodes the list at the beginning of s, and returns what follows it.
// It accepts only what AppendMembers appends for an empty list, or for one that
// CheckMembers accepts. Its errors match ErrMembers.
func CutMembers(s string) (members []Member, rest string, err error) {
	number := func(what string, most uint64) uint64 {
		n, size := binary.Uvarint([]byte(s[:min(len(s), binary.MaxVarintLen64)]))
		switch {
		case err != nil:
		case size <= 0 || size > 1 && s[size-1] == 0:
			err = invalid("expected %s, as a number in its shortest form", what)
		case n > most:
			err = invalid("%s is %d, expected at most %d", what, n, most)
		default:
			s = s[size:]
			return n
		}
		return 0
	}
	for range number("the number of members", MostWithLearners) {
		id, kind := number("a node", math.MaxUint32), number("a kind", uint64(Witness))
		length := int(number("the length of an address", MostAddressBytes))
		if length > len(s) {
			err = invalid("the address of node %d has %d bytes, expected %d", id, len(s), length)
		}
		if err != nil {
			break
		}
		members, s = append(members, Member{machine.NodeID(id), Kind(kind), s[:length]}), s[length:]
	}
	if err == nil && len(members) > 0 {
		err = CheckMembers(members)
	}
	if err != nil {
		return nil, "", err
	}
	return members, s, nil
}
