package group_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/replicated"
)

type untyped struct{ replicated.Value[[]any] }

func (*untyped) Apply(uint64, string) string { return "" }

func TestStartRefusesAValueThatASnapshotWouldLose(t *testing.T) {
	addresses, err := loopback.Addresses(4)
	require.NoError(t, err)
	config := group.Config{Members: grouptest.Members(addresses, 1), Key: grouptest.Key("node", 1), Dir: t.TempDir()}
	_, err = group.Start(new(untyped), config)
	require.ErrorContains(t, err, "State[] is an interface")
}
