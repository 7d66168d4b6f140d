package inbox

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

func TestTheInboxBoundsTinyMessages(t *testing.T) {
	b := Inbox{events: make([]Event, maxEvents-1, maxEvents+1)}
	require.True(t, b.Put(Event{Kind: Receive, Size: 1}))
	require.False(t, b.Put(Event{Kind: Receive, Size: 1}))
	require.True(t, b.Put(Event{Kind: Request}), "only messages may be dropped")
}

func TestTakeMakesRoomUntilTheInboxIsClosed(t *testing.T) {
	b := New(nil)
	require.True(t, b.Put(Event{Kind: Receive, Size: maxBytes}))
	require.False(t, b.Put(Event{Kind: Receive, Size: 1}))
	b.Persisted(3)
	events, durable := b.Take(nil)
	require.Len(t, events, 1)
	require.Equal(t, machine.Seq(3), durable)

	require.True(t, b.Put(Event{Kind: Receive, Size: 1}))
	require.Len(t, b.Close(), 1)
	require.False(t, b.Put(Event{Kind: Request}))
}
