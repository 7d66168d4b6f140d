package peers

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestConnections(t *testing.T) {
	h := fake.Host{2: {Connected: true}, 3: {LastError: errors.New("refused")}, 4: {}, 9: {}}
	require.Equal(t, []string{"no connection to node 3: refused", "no connection to node 4: no response yet"},
		Unreachable(h, replog.Voters(1, 2, 3, 4)...))
	require.True(t, CannotSendTo(h, 3))
	require.False(t, CannotSendTo(h, 4), "the first dial has not failed")
}

func TestLocateKeepsAStoredAddress(t *testing.T) {
	members := []replog.Member{{ID: 1}, {ID: 2, Address: "moved:1"}}
	require.Equal(t, []replog.Member{{ID: 1, Address: "host1:1"}, members[1]}, Locate(fake.Host{}, members))
	require.Empty(t, members[0].Address)
}
