package agreement

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/machine"
)

type nowhere struct{}

func (nowhere) Send(machine.NodeID, uint64, machine.Data) {}

func TestWhenSettingsAreConfirmed(t *testing.T) {
	for name, c := range map[string]struct {
		announced map[machine.NodeID]string
		want      error
	}{
		"no peer has announced": {nil, context.Canceled},
		"one peer differs":      {map[machine.NodeID]string{2: "wrong"}, context.Canceled},
		"one peer agrees":       {map[machine.NodeID]string{2: "wrong", 3: "right"}, nil},
		"both peers differ":     {map[machine.NodeID]string{2: "wrong", 3: "odd"}, settings.ErrDiffer},
	} {
		store, err := settings.Open(nil, settings.Config{Dir: disktest.New(1).Folder(), Life: lifecycle.New(nil, nil)})
		require.NoError(t, err)
		nodes := []machine.NodeID{1, 2, 3}
		a := New(nil, Config{
			Self:     1,
			Nodes:    nodes,
			Store:    store,
			Network:  nowhere{},
			Peers:    func() []machine.NodeID { return nodes },
			Recorded: func() []uint64 { return nil },
			Logger:   slog.New(slog.DiscardHandler),
		})
		require.NoError(t, a.Require(7, []settings.Setting{{Name: "a", Value: "right"}}))
		for peer, value := range c.announced {
			a.Receive(peer, map[uint64]settings.Values{7: {"a": value}})
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		require.ErrorIs(t, a.Confirm(ctx, 7), c.want, name)
		require.Equal(t, c.want == nil, store.Group(7) != nil, name)
		require.Equal(t, c.want == nil, a.Unconfirmed(7) == nil, name)
		require.Equal(t, errors.Is(c.want, settings.ErrDiffer), a.Outvoted(7, nodes) != nil, name)
	}
}
