// Package script runs an application on whole simulated nodes, through steps
// that Go's fuzzer chooses. It implements replicatedtest.Fuzz.
//
// An input is a header and a list of steps:
//
//	header  one byte for each of the features, and the scheduler's seed
//	step    action, target, 4 bytes of content
//
// Only an action is a byte of 0xC0 or more. So when the fuzzer inserts or
// removes a byte, the later steps keep their meaning. The missing bytes of a
// step are 0, and extra ones are ignored.
package script

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"

	"github.com/tenet-go/tenet/internal/harness/sim"
)

// features are the settings that the header chooses.
var features = [...]sim.Setting{
	sim.Choice("nodes", "3 3 3 3 3 3 3 3 3 3 3 1 2 4 5 5"),
	sim.Choice("log", "raft multipaxos raft multipaxos raft primary-backup chain replay"),
	sim.Choice("leases", "off on"),
	sim.Choice("quiet", "off on"),
	sim.Choice("snapshot-bytes", "1048576 1048576 1048576 256"),
	sim.Choice("sessions", "10000 10000 10000 3"),
}

const (
	headerBytes = len(features) + 1
	stepBytes   = 2 + len(content{})
	firstAction = 0xC0
	maxSteps    = 32
)

type script struct {
	header [headerBytes]byte
	steps  []step
}

type step struct {
	action action
	target target
	// hurried says that the next step does not wait for the effects of this one.
	hurried bool
	content content
}

// target names a node by its role, so that a step keeps its meaning when an
// earlier election ends differently.
type target byte

const (
	leader target = iota
	// victim is the node that the last fault has hit.
	victim
	// follower is the node after the leader. Higher targets are the next ones.
	follower
	targets = follower + 4
)

// firstHurried is the lowest target byte of a hurried step.
const firstHurried = 24 * byte(targets)

func decode(input []byte) (s script) {
	input = input[copy(s.header[:], input):]
	for i, first := range input {
		if first < firstAction || len(s.steps) == maxSteps {
			continue
		}
		var b [stepBytes]byte
		for j := 1; j < stepBytes && i+j < len(input) && input[i+j] < firstAction; j++ {
			b[j] = input[i+j]
		}
		a := action(first - firstAction)
		if a >= actions { // most steps are commands
			a = command
		}
		s.steps = append(s.steps, step{a, target(b[1]) % targets, b[1] >= firstHurried, content(b[2:])})
	}
	return s
}

func (s script) encode() []byte {
	input := s.header[:]
	for _, st := range s.steps {
		b := append([]byte{firstAction + byte(st.action), byte(st.target)}, st.content[:]...)
		if st.hurried {
			b[1] += firstHurried
		}
		input = append(input, bytes.TrimRight(b, "\x00")...)
	}
	return input
}

// content determines the random numbers from which the application draws a
// command. The first three bytes take turns, so that a mutation can
// change one field of a command. The last byte changes all numbers.
type content [4]byte

func (c content) rand() *rand.Rand { return rand.New(&source{content: c}) }

// series returns the contents of a step with n commands. The first is c.
func (c content) series(n int) []content {
	all, r := []content{c}, rand.New(rand.NewPCG(0, uint64(binary.BigEndian.Uint32(c[:]))))
	for len(all) < n {
		all = append(all, drawContent(r))
	}
	return all
}

func drawContent(r *rand.Rand) (c content) {
	for i := range c {
		c[i] = byte(r.IntN(firstAction))
	}
	return c
}

type source struct {
	content content
	drawn   uint64
}

func (s *source) Uint64() uint64 {
	own, shared := s.content[s.drawn%3], s.content[3]
	s.drawn++
	return rand.NewPCG(s.drawn, uint64(shared)<<8|uint64(own)).Uint64()
}
