package host_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// leasing makes machines that answer each request, and then have a lease of a
// second with its number as the index.
type leasing struct{ register.Protocol }

func (leasing) ReadsClock() {}
func (leasing) Recover(machine.NodeID, machine.Durable, *machine.Output) machine.Machine {
	return &holder{}
}

type holder struct {
	machine.Machine
	index uint64
	until time.Duration
}

func (h *holder) Lease() (uint64, time.Duration) { return h.index, h.until }
func (h *holder) Step(in machine.Input, out *machine.Output) {
	now, in := machine.Reading(in)
	if r, ok := machine.Value(in).(machine.Request); ok {
		h.index, h.until = uint64(r.ID), now+time.Second
		out.Reply(r.ID, register.Done{}, 0)
	}
}

func TestLeaseIsShownBeforeEffectsLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, err := host.Open(dynamic(transporttest.NewLocal(1), 1))
		require.NoError(t, err)
		defer func() { require.NoError(t, h.Close()) }()
		g, err := h.Recover(host.GroupConfig{ID: 1, Protocol: leasing{}, Codec: register.Codec{}})
		require.NoError(t, err)
		app := &told{replies: make(chan machine.Result)}
		require.NoError(t, g.Start(app))
		g.Request(7, register.Put{})
		synctest.Wait() // the group waits in Reply
		index, ok := g.Lease()
		<-app.replies
		require.True(t, ok)
		require.EqualValues(t, 7, index)
		time.Sleep(time.Second) // virtual
		_, ok = g.Lease()
		require.False(t, ok, "it ends without a step")
	})
}
