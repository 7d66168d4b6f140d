package replicated

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/replicated/internal/route"
)

func TestLeadershipReportsLagInsteadOfAGap(t *testing.T) {
	n := &Node{router: route.New(nil, route.Config{}), config: Config{ID: 1, Logger: slog.New(slog.DiscardHandler)}, group: &host.Group{}}
	n.view.Store(&view{changed: make(chan struct{})})
	var term, next uint64
	for change, err := range n.Leadership(t.Context()) {
		if next == 2 {
			require.ErrorIs(t, err, ErrLagged)
			return
		}
		require.NoError(t, err)
		require.Equal(t, next, change.Term)
		for next++; term < maxLeadershipLag+2*(next-1); { // at the limit, and then beyond it
			term++
			n.show(view{leader: 2, term: term})
		}
	}
	t.Fatal("the sequence has ended without an error")
}
