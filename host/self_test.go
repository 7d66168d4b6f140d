package host_test

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// echo is a machine that sends each request to itself, and answers when it
// arrives.
type echo struct {
	register.Protocol
	machine.Machine
}

func (e echo) Recover(machine.NodeID, machine.Durable, *machine.Output) machine.Machine { return e }

func (echo) Step(in machine.Input, out *machine.Output) {
	switch in := machine.Value(in).(type) {
	case machine.Request:
		out.Send(1, in.Op, 0)
	case machine.Receive:
		out.Reply(machine.RequestID(in.From), in.Message, 0)
	}
}

// TestMessagesToTheNodeItselfArrive: they do so in the explorer, too.
func TestMessagesToTheNodeItselfArrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, err := host.Open(config(transporttest.NewLocal(1), disktest.New(1).Folder(), 1))
		require.NoError(t, err)
		defer func() { require.NoError(t, h.Close()) }()
		g, err := h.Recover(host.GroupConfig{Protocol: echo{}, Codec: register.Codec{}})
		require.NoError(t, err)
		app := newTold()
		require.NoError(t, g.Start(app))
		require.True(t, g.Request(1, register.Put{Value: 7}))
		synctest.Wait()
		require.Len(t, app.replies, 1)
		require.Equal(t, register.Put{Value: 7}, <-app.replies)
	})
}
