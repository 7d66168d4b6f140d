package pacing

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type text string

func (s text) AppendTo(b []byte) []byte { return append(b, s...) }
func (s text) String() string           { return string(s) }

// paced is a machine and its pacer, which goes by the text of a message.
type paced struct{ machine.Machine }

func (p paced) Pacer() machine.Pacer                             { return p }
func (paced) Receiving(machine.NodeID, machine.Message) bool     { return false }
func (paced) Redundant(_ machine.NodeID, m machine.Message) bool { return m == text("redundant") }
func (paced) Sending(_ machine.NodeID, m machine.Message) bool {
	return strings.HasPrefix(m.String(), "spare")
}

func TestOnlyTheNewestSpareMessageWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sent := make(chan machine.Message, 10)
		s := New(nil, paced{}, func(_ machine.NodeID, m machine.Message) { sent <- m })
		begun := time.Now()
		for _, m := range []text{"spare 1", "spare 2", "redundant", "spare 3", "needed"} {
			s.Send(2, m)
		}
		for _, want := range []text{"spare 1", "needed", "spare 3"} {
			require.Equal(t, want, <-sent)
		}
		require.Equal(t, spareInterval, time.Since(begun))
	})
}

func TestFormerPeersDoNotAccumulate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(nil, paced{}, func(machine.NodeID, machine.Message) {})
		for id := range machine.NodeID(3 * maxIdle) {
			s.Send(id, text("spare"))
			time.Sleep(spareInterval) // virtual
		}
		require.LessOrEqual(t, len(s.spares), maxIdle)
	})
}
