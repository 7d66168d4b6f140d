package replicated

import (
	"context"
	"net"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// A client that expects heartbeats from a paused node drops a healthy connection.
func TestClientAndNodeAgreeOnAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer far.Close()
		l := &link{frames: newFrames(near), waiting: map[machine.RequestID]chan rsm.Outcome{}}
		l.writing <- struct{}{} // the pause is delayed
		go func() {
			defer near.Close()
			l.pause(t.Context())
		}()
		synctest.Wait()

		ended, cancel := context.WithCancel(t.Context())
		cancel()
		_, err := new(Client).askAt(ended, l, func(id machine.RequestID) machine.Data { return query{id: id} })
		require.ErrorIs(t, err, context.Canceled)
		require.True(t, l.wait(1, nil), "only a request that is sent ends the pause")

		<-l.writing
		var last any
		node := newFrames(far)
		for b, err := node.read(); err == nil; b, err = node.read() {
			last, err = decode(b)
			require.NoError(t, err)
		}
		require.Equal(t, readsTimeouts, last)
	})
}
