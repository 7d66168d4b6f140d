package host

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheInboxBoundsTinyMessages(t *testing.T) {
	b := inbox{events: make([]event, inboxEvents-1, inboxEvents+1)}
	require.True(t, b.put(event{kind: receive, size: 1}))
	require.False(t, b.put(event{kind: receive, size: 1}))
	require.True(t, b.put(event{kind: request}), "only messages may be dropped")
}
