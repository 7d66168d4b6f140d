package quorum

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/tenet-go/tenet/machine"
)

// An encoding is a list of uvarints: one of these kinds, and then the arguments
// of its constructor. A list starts with its length.
const (
	kindMajority = iota + 1
	kindFlexible
	kindWeighted
	kindGrid
	kindJoint
)

// mostRules is the maximum number of systems in a joint system.
const mostRules = 64

// Encode serializes the system for [Decode]. Two systems have the same encoding
// if the same constructor built them from the same nodes and sizes, in any
// order. The zero System encodes as "".
func (s System) Encode() string { return s.encoded }

func numbers[N int | machine.NodeID](all ...N) string {
	var b []byte
	for _, n := range all {
		b = binary.AppendUvarint(b, uint64(n))
	}
	return string(b)
}

func list(nodes []machine.NodeID) string { return numbers(len(nodes)) + numbers(nodes...) }

// Decode parses the result of [System.Encode]. It is safe on untrusted input,
// and rejects the zero System and anything that the constructors reject.
func Decode(encoded string) (System, error) {
	d := &decoder{left: []byte(encoded)}
	s, err := d.system()
	switch {
	case d.err != nil:
		err = d.err
	case err == nil && s.encoded != encoded:
		err = fmt.Errorf("expected exactly the canonical encoding of %v", s)
	}
	if err != nil {
		return System{}, fmt.Errorf("quorum: decode %d bytes: %w", len(encoded), err)
	}
	return s, nil
}

// decoder reads numbers, and remembers its first error.
type decoder struct {
	left   []byte
	joints int
	err    error
}

func (d *decoder) number(what string, most uint64) uint64 {
	n, size := binary.Uvarint(d.left)
	if d.err == nil && (size <= 0 || n > most) {
		d.err = fmt.Errorf("%d bytes before the end: expected %s, at most %d", len(d.left), what, most)
	}
	if d.err != nil {
		return 0
	}
	d.left = d.left[size:]
	return n
}

func (d *decoder) weight() int { return int(d.number("a size or weight", MostWeight)) }

func (d *decoder) list() []machine.NodeID {
	nodes := make([]machine.NodeID, d.number("the number of nodes", MostMembers))
	for i := range nodes {
		nodes[i] = machine.NodeID(d.number("a node", math.MaxUint32))
	}
	return nodes
}

func (d *decoder) system() (System, error) {
	switch d.number("the kind of system", kindJoint) {
	case kindMajority:
		return Majority(d.list()...)
	case kindFlexible:
		return Flexible(d.weight(), d.weight(), d.list()...)
	case kindWeighted:
		phase1, phase2 := d.weight(), d.weight()
		var members []Member
		for _, id := range d.list() {
			members = append(members, Member{id, d.weight()})
		}
		return Weighted(phase1, phase2, members...)
	case kindGrid:
		lines := make([][]machine.NodeID, d.number("the number of rows", MostMembers))
		for i := range lines {
			lines[i] = d.list()
		}
		return Grid(lines...)
	case kindJoint:
		return d.joint()
	}
	return System{}, errors.New("the kind of system is 0, expected 1 or more")
}

func (d *decoder) joint() (System, error) {
	if d.joints++; d.joints >= mostRules {
		return System{}, errTooManyRules
	}
	a, err := d.system()
	if err != nil {
		return System{}, err
	}
	b, err := d.system()
	if err != nil {
		return System{}, err
	}
	return Joint(a, b)
}

var errTooManyRules = fmt.Errorf("more than %d systems are joined", mostRules)
