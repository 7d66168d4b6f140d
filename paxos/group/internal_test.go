package group

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/paxos"
)

func TestTheClaimOfAFailedNodeExpires(t *testing.T) {
	now, node := time.Unix(1, 0), turns{own: claim{node: 1}, calls: 1}
	require.Zero(t, node.wait(now, false))
	require.Empty(t, node.outbox, "without contention, turns cost no message")
	node.claims.put(now, claim{2, 7, time.Second})
	require.Equal(t, time.Second, node.wait(now, false))
	require.Zero(t, node.wait(now.Add(time.Second), false))
	node.callEnded(now.Add(time.Second), true)
	require.Equal(t, []claim{{1, 8, minLease}, {1, 8, 0}}, node.outbox)
}

func TestAMissingValueIsSentOnce(t *testing.T) {
	accept := paxos.Accept{Value: string(wire.AppendString([]byte{0}, strings.Repeat("x", largeValue)))}
	var sender, receiver values
	require.Equal(t, accept, sender.send(2, accept), "the first copy, which is lost")
	received, miss := receiver.receive(1, sender.send(2, accept))
	require.Nil(t, received)
	_, whole := sender.receive(2, miss)
	require.Equal(t, accept, whole)

	short := sender.send(2, accept)
	require.Less(t, len(short.AppendTo(nil)), 64)
	_, again := sender.receive(2, miss)
	require.Nil(t, again)
	receiver.receive(1, whole)
	for range idleSweeps {
		sender.sweep("")
		receiver.sweep(accept.Value)
	}
	require.Empty(t, sender)
	received, _ = receiver.receive(1, short)
	require.Equal(t, accept, received)
}

func FuzzMessages(f *testing.F) {
	f.Add(notice{claiming, 3, minLease}.AppendTo(nil))
	f.Add(missing{}.AppendTo(nil))
	f.Add(abbreviated{message: paxos.Accept{Ballot: paxos.Ballot{Round: 1, Proposer: 1}}}.AppendTo(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if n, err := decodeNotice(b); err == nil {
			require.Equal(t, b, n.AppendTo(nil))
		}
		if m, err := (codec{}).DecodeMessage(b); err == nil {
			require.Equal(t, b, m.AppendTo(nil))
			new(values).receive(1, m)
		}
	})
}
