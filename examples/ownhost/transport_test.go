//go:build extended

package main

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

func TestWaitingMessagesShareARoundTrip(t *testing.T) {
	for _, test := range []struct {
		name           string
		snapshotBytes  int
		waiting, batch int
	}{
		{name: "small messages", waiting: 9, batch: 10},
		// In base64, each of these takes a little more than a third of maxEnvelopeBytes.
		{name: "large messages", snapshotBytes: maxEnvelopeBytes / 4, waiting: 9, batch: 3},
	} {
		t.Run(test.name, func(t *testing.T) {
			e := envelope{From: 2, To: 1, Message: raft.Call{}.AppendTo(nil), Snapshot: make([]byte, test.snapshotBytes)}
			sender := peer{queue: make(chan envelope, test.waiting)}
			for range test.waiting {
				sender.queue <- e
			}
			receiver := &store{
				host:  &host{events: make(chan func(), test.waiting+1)},
				peers: map[machine.NodeID]peer{2: {address: "localhost:2"}},
			}

			response := httptest.NewRecorder()
			receiver.receiver(1)(response, httptest.NewRequest(http.MethodPost, "/raft", sender.batch(e)))

			require.Equal(t, http.StatusOK, response.Code, response.Body.String())
			require.Len(t, receiver.host.events, test.batch)
			require.Len(t, sender.queue, test.waiting+1-test.batch)
		})
	}
}
