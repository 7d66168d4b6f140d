package causal_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

func TestConfigurationsAreChecked(t *testing.T) {
	_, err := causal.NewProtocol(causal.Config{Interval: -1, Patience: 2 * time.Hour, MessageBytes: 1 << 30, LogBytes: -1, HoldBytes: -1})
	for _, want := range []string{"no nodes", "Interval is -1ns", "Patience is 2h", "MessageBytes is", "LogBytes is -1, expected 0 to 134217728", "HoldBytes is"} {
		require.ErrorContains(t, err, want)
	}
	_, err = causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1, 2, 1}})
	require.ErrorContains(t, err, "named twice")
}

func TestTimeouts(t *testing.T) {
	s, _, _, _ := newStage(t, causal.Config{})
	for action, want := range map[machine.Action]string{causal.ActionGossip: "100ms 300ms", causal.ActionGiveUp: "5.4s 5.4s", causal.ActionDiscard: "10.8s 10.8s", causal.ActionSuspect: "5.4s 5.4s"} {
		require.Equal(t, want, fmt.Sprint(s.protocol.Timeout(causal.Timer{Action: action})))
	}
	alone, err := causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1}})
	require.NoError(t, err)
	require.Equal(t, "50ms 150ms", fmt.Sprint(alone.Timeout(causal.Timer{Action: causal.ActionGossip})), "it may be given peers")
}

func TestBadRequestsAreRefused(t *testing.T) {
	_, one, _, _ := newStage(t, causal.Config{})
	for want, op := range map[string]machine.Op{
		"the key is too large: it has 65537 bytes":     causal.Write{Key: strings.Repeat("k", causal.MaxKey+1)},
		"the value is too large: it has 1048577 bytes": causal.Write{Value: strings.Repeat("v", causal.MaxValue+1)},
		"has seen write 3 of node 2":                   causal.Write{Context: vector(0, 3)},
		"expected Read, Write or SetPeers":             causal.Done{},
	} {
		require.ErrorContains(t, one.Check(op), want)
		require.Empty(t, one.ask(op))
	}
}

func TestABurstIsOneBatchAndOneMessage(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{})
	for i := range 100 {
		one.ask(causal.Write{Key: "k", Value: fmt.Sprint(i), Blind: true})
	}
	one.step(machine.Flush{})
	require.Len(t, one.unsynced, 1)
	one.sync()
	require.Len(t, s.mail, 2)
	s.deliver(s.mail...)
	two.shows("k=99")
}

func TestLargeBurstsAreSplit(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{})
	one.ask(causal.SetPeers{Nodes: []machine.NodeID{2}})
	value := strings.Repeat("v", causal.MaxValue)
	for i := range 17 {
		one.ask(causal.Write{Key: fmt.Sprint(i), Value: value})
	}
	one.step(machine.Flush{})
	require.Len(t, one.unsynced[0].Records, 2)
	one.sync()
	require.Len(t, s.mail, 17)
	s.deliver(s.mail...)
	require.Len(t, two.Shown().Values(), 17)
	for _, r := range two.Shown().Records() {
		require.Less(t, len(r.AppendTo(nil)), 2*causal.MaxValue, "a record of the summary has one large value at most")
	}
}

func TestANodeCatchesUpInBoundedMessages(t *testing.T) {
	for name, logBytes := range map[string]int{"from the log": 0, "from an image": 5 * small} {
		t.Run(name, func(t *testing.T) {
			s, one, two, _ := newStage(t, causal.Config{MessageBytes: 10 * small, LogBytes: logBytes})
			for i := range 100 {
				one.put(fmt.Sprint(i), "v")
			}
			s.mail = nil
			require.Equal(t, 10, s.pull(two, one))
			require.Equal(t, one.Shown().String(), two.Shown().String())
			require.False(t, two.fire(causal.ActionGiveUp, 0))

			require.Equal(t, logBytes > 0, one.fire(causal.ActionDiscard, 2))
			_, offered := one.Offered(2)
			require.Empty(t, offered)
		})
	}
}

func TestAnImageStaysWhileWritesGoOn(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{MessageBytes: small, LogBytes: 1})
	one.put("a", "old")
	one.put("b", "old")
	s.mail = nil
	two.fire(causal.ActionGossip, 1)
	digest := s.take(two, one)
	s.deliver(digest...)
	s.deliver(s.take(one, two)...)
	one.put("b", "new")
	s.deliver(digest...) // once more, and late
	s.mail = nil         // with the question for the second part

	two.fire(causal.ActionGossip, 1)
	s.deliver(s.take(two, one)...)
	s.deliver(s.take(one, two)...)
	two.shows("a=old", "b=old")
	s.pull(two, one)
	two.shows("a=old", "b=new")
}

func TestPartsThatDoNotFitAreRefused(t *testing.T) {
	_, _, two, _ := newStage(t, causal.Config{})
	value := func(key string) []*causal.Update {
		return []*causal.Update{{Dot: clock.Dot{Node: 1, Count: 1}, Key: key}}
	}
	receive := func(m machine.Message) machine.Action { return two.step(machine.Receive{From: 1, Message: m}) }
	require.NotEmpty(t, receive(causal.Part{Of: vector(2), Values: value("b")}))
	require.Empty(t, receive(causal.Part{Of: vector(2), Offset: 1, Values: value("a")}))
	require.Empty(t, receive(causal.Part{Of: vector(3), Offset: 1, Values: value("c")}))
	require.Empty(t, receive(causal.Fetch{Of: vector(2), Offset: 1}))
}

func TestAFetchBeyondTheImageIsRefused(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{LogBytes: 1})
	one.put("a", "v")
	s.mail = nil
	s.pull(two, one)
	require.NotEmpty(t, one.step(machine.Receive{From: 2, Message: causal.Fetch{Of: vector(1)}}))
	for _, m := range []causal.Fetch{{Of: vector(1), Offset: 1}, {Of: vector(1), Offset: 1 << 63}, {Of: vector(2)}} {
		require.Empty(t, one.step(machine.Receive{From: 2, Message: m}))
	}
}

func TestTheOldestHeldMessagesAreDropped(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{HoldBytes: 2 * (causal.HoldOverhead + small)})
	for i := range 4 {
		one.put("k", fmt.Sprint(i))
	}
	pushes := s.take(one, two)
	s.deliver(pushes[1], pushes[3], pushes[2], pushes[2], pushes[0])
	two.shows("k=0")
	require.Len(t, two.Held(), 2)
	s.deliver(pushes[1])
	two.shows("k=3")
	require.Empty(t, two.Held())
}

func TestABusyNodeDoesNotPushOthersOutOfTheLog(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{LogBytes: 4 * small})
	two.put("k", "v")
	s.deliver(s.take(two, one)...)
	for range 10 {
		one.put("k", "v")
	}
	var dots []string
	for _, u := range one.Shown().Log() {
		dots = append(dots, u.Dot.String())
	}
	require.Equal(t, []string{"1:8", "1:9", "1:10", "2:1"}, dots)
}

func TestDeletedKeysTakeNoSpace(t *testing.T) {
	_, one, _, _ := newStage(t, causal.Config{LogBytes: 1})
	for i := range 1000 {
		one.put(fmt.Sprint(i), "v")
		one.write(causal.Write{Key: fmt.Sprint(i), Value: "ignored", Delete: true, Blind: true})
	}
	require.Less(t, len(one.disk.AppendTo(nil)), 10)
	require.Empty(t, one.Shown().Keys(""))
}

func TestALateAnswerDoesNotHaltANodeThatHasCrashed(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{})
	two.put("k", "v")
	s.mail = nil
	one.ask(causal.Write{Key: "lost"})
	one.step(machine.Flush{})
	one.fire(causal.ActionGossip, 2)
	one.restart()
	s.deliver(s.take(one, two)...)
	s.deliver(s.take(two, one)...)
	require.NoError(t, one.Err())
	one.shows("k=v")
}

func TestANodeHaltsIfOthersKnowMoreOfIt(t *testing.T) {
	of := func(node, count uint64) []*causal.Update {
		return []*causal.Update{{Dot: clock.Dot{Node: node, Count: count}}}
	}
	for _, m := range []machine.Message{
		causal.Digest{Have: vector(2)}, causal.Part{Of: vector(2), Last: true},
		causal.Updates{After: vector(2), List: of(2, 1)}, causal.Updates{After: vector(1), List: of(1, 2)},
	} {
		_, one, _, _ := newStage(t, causal.Config{})
		one.put("k", "v")
		require.Equal(t, causal.ActionHalt, one.step(machine.Receive{From: 2, Message: m}), "%v", m)
		require.ErrorIs(t, one.Check(causal.Read{}), causal.ErrLost)
		require.Empty(t, one.ask(causal.Write{}))
		require.Empty(t, one.step(machine.Receive{From: 2, Message: causal.Digest{}}))
	}
}

func TestPeersChange(t *testing.T) {
	s, one, _, _ := newStage(t, causal.Config{})
	require.Equal(t, causal.ActionSetPeers, one.ask(causal.SetPeers{Nodes: []machine.NodeID{4, 2, 1, 4}}))
	require.Equal(t, []machine.Result{causal.Done{}}, one.answers)
	one.put("k", "v")
	for peer := range machine.NodeID(5) {
		require.Equal(t, peer == 2 || peer == 4, one.fire(causal.ActionGossip, peer))
	}
	var to []machine.NodeID
	for _, l := range s.mail {
		to = append(to, l.to)
	}
	require.Equal(t, []machine.NodeID{2, 4, 2, 4}, to)
}

func TestReleasedMessagesMakeRoom(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{HoldBytes: causal.HoldOverhead + small})
	for i := range 3 {
		one.put("k", "old")
		one.put("k", fmt.Sprint(i))
		pushes := s.take(one, two)
		s.deliver(pushes[1], pushes[0])
		two.shows(fmt.Sprint("k=", i))
	}
}

func TestTheDigestThatAsksForMoreStaysAsItIs(t *testing.T) {
	s, one, two, _ := newStage(t, causal.Config{})
	one.put("a", "v")
	one.put("b", "v")
	for i, l := range s.take(one, two) {
		m := l.message.(causal.Updates)
		m.More = i == 0
		two.step(machine.Receive{From: 1, Message: m})
	}
	two.sync()
	require.Equal(t, []letter{{2, 1, causal.Digest{Have: vector(1)}}}, s.take(two, one))
}

func TestADeletionKeepsNoValue(t *testing.T) {
	_, one, _, _ := newStage(t, causal.Config{})
	one.write(causal.Write{Key: "k", Value: "ignored", Delete: true})
	require.Empty(t, one.Shown().Log()[0].Value)
}

func TestInputsThatAreNotDue(t *testing.T) {
	_, one, _, _ := newStage(t, causal.Config{})
	require.Empty(t, one.step(machine.Fire{Timer: causal.Timer{Action: causal.ActionGiveUp}}))
	require.Empty(t, one.step(machine.Fire{Timer: causal.Timer{Action: causal.ActionDiscard, Peer: 2}}))
	one.ask(causal.Write{})
	one.step(machine.Flush{})
	require.Panics(t, func() { one.step(machine.Persisted{Seq: 2}) }, "the host has broken the contract")
}
