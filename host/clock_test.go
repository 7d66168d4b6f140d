package host_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// clocked makes registers that note what the clock reads when they are asked.
type clocked struct{ register.Protocol }

func (clocked) ReadsClock() {}
func (p clocked) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	return &noting{Machine: p.Protocol.Recover(id, storage, out)}
}

type noting struct {
	machine.Machine
	asked []time.Duration
}

func (n *noting) Step(in machine.Input, out *machine.Output) {
	now, in := machine.Reading(in)
	if _, ok := machine.Value(in).(machine.Request); ok {
		n.asked = append(n.asked, now)
	}
	n.Machine.Step(in, out)
}

// Machines that read a clock get the time with each input.
func TestInputsComeWithTheTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, err := host.Open(config(transporttest.NewLocal(1), disktest.New(1).Folder(), 1))
		require.NoError(t, err)
		g, err := h.Recover(host.GroupConfig{ID: 1, Protocol: clocked{}, Codec: register.Codec{}})
		require.NoError(t, err)
		require.NoError(t, g.Start(newTold()))
		for i := range 3 {
			require.True(t, g.Request(machine.RequestID(i), register.Put{Value: 1}))
			time.Sleep(time.Second) // virtual
		}
		var asked []time.Duration
		require.NoError(t, g.Look(t.Context(), func(m machine.Machine) { asked = m.(*noting).asked }))
		require.Equal(t, []time.Duration{0, time.Second, 2 * time.Second}, asked)
		require.NoError(t, h.Close())
	})
}
