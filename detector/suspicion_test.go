//go:build extended

package detector

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/machine"
)

// prober returns a member of a group that has begun.
func prober(t *testing.T, members int, c Config) *Prober {
	t.Helper()
	for i := range members {
		c.Members = append(c.Members, machine.NodeID(i+1))
	}
	protocol, err := New(c)
	require.NoError(t, err)
	var out machine.Output
	p := protocol.Recover(1, protocol.Empty(1), &out).(*Prober)
	give(p, 0, machine.Persisted{Seq: out.Seq})
	return p
}

func give(p *Prober, now time.Duration, in machine.Input) *machine.Output {
	out := &machine.Output{}
	p.Step(machine.At{Now: now, Input: in}, out)
	return out
}

func TestLogarithm(t *testing.T) {
	for n, want := range map[int]float64{1: 0, 2: 301, 10: 1000, 64: 1806, 100: 2000, 1000: 3000, 10000: 4000} {
		require.InDelta(t, want, float64(logarithm(n)), 30, "%d", n)
	}
}

func TestMoreAccusersMakeSuspicionsShorter(t *testing.T) {
	p := prober(t, 9, Config{})
	for accusers, want := range map[uint8]time.Duration{0: 1000, 1: 3000, 2: 2000, 3: 1416, 4: 1000} {
		require.Equal(t, want*time.Millisecond, p.patience(&suspicion{n: accusers}), "%d accusers", accusers)
	}
	require.Equal(t, 2*time.Second, prober(t, 8, Config{}).patience(&suspicion{}))
	require.Equal(t, 5*time.Second, prober(t, 8, Config{Suspicion: 5}).patience(&suspicion{}))
	require.InDelta(t, 3, prober(t, 1000, Config{}).patience(&suspicion{n: 4}).Seconds(), 0.1)
}

func TestEachAccuserCountsOnce(t *testing.T) {
	p := prober(t, 20, Config{})
	accuse := func(by machine.NodeID) *machine.Output {
		return give(p, time.Second, machine.Receive{From: by, Message: Tell{[]News{{Member{5, first, Suspect}, by}}}})
	}
	for i, by := range []machine.NodeID{2, 3, 3, 4, 6, 7} {
		counted := []bool{true, true, false, true, true, false}[i]
		require.Equal(t, counted, accuse(by).Action == ActionHandleTell, "accuser %d", by)
	}
	require.Equal(t, [4]machine.NodeID{2, 3, 4, 6}, p.suspicions[0].accusers)
	require.Equal(t, []News{{Member{5, first, Suspect}, 2}, {Member{5, first, Suspect}, 3}, {Member{5, first, Suspect}, 4}, {Member{5, first, Suspect}, 6}}, p.about(nil, 4))

	// Two others are asked before the suspect counts as dead.
	require.Empty(t, give(p, 1500*time.Millisecond, machine.Fire{Timer: JudgeTimer{}}).Sends, "its time is not over")
	p.heard = 5 * time.Second // it was not paused
	require.Len(t, give(p, 5*time.Second, machine.Fire{Timer: JudgeTimer{}}).Sends, 2)
	require.Equal(t, Suspect, p.table[4].status)
	require.Equal(t, []machine.Apply{{Command: Change{Member{5, first, Dead}}}}, give(p, 5*time.Second, machine.Fire{Timer: JudgeTimer{}}).Applies)
	require.Empty(t, p.suspicions)
}

// A member that has spoken since it was probed is not accused.
func TestNewsOfTheMemberEndItsProbe(t *testing.T) {
	p := prober(t, 3, Config{})
	give(p, time.Second, machine.Fire{Timer: ProbeTimer{}})
	require.EqualValues(t, 2, p.State().Target)
	out := give(p, time.Second, machine.Receive{From: 3, Message: Tell{[]News{{Member: Member{2, first + 1, Alive}}}}})
	require.Equal(t, []machine.TimerChange{{Timer: AckTimer{}, Stop: true}}, out.Timers)
	require.Zero(t, p.State().Target)
	require.Empty(t, give(p, time.Second, machine.Fire{Timer: AckTimer{}}).Action)
}

func TestOneTimerForAllSuspicions(t *testing.T) {
	p := prober(t, 4, Config{})
	suspect := func(id machine.NodeID) []machine.TimerChange {
		return give(p, time.Second, machine.Receive{From: 4, Message: Tell{[]News{{Member: Member{id, first, Suspect}}}}}).Timers
	}
	require.Equal(t, []machine.TimerChange{{Timer: JudgeTimer{}}}, suspect(2))
	require.Empty(t, suspect(3), "it would start anew")
}

// A member whose lives are used up says what it does when it stops.
func TestTheLastLifeEndsWithAnAction(t *testing.T) {
	p := prober(t, 3, Config{})
	last := Member{1, NewIncarnation(MaxLife, 0), Dead}
	out := give(p, time.Second, machine.Receive{From: 2, Message: Tell{[]News{{Member: last}}}})
	require.Equal(t, ActionHandleTell, out.Action)
	require.Equal(t, []machine.Apply{{Command: Change{last}}}, out.Applies)
	require.True(t, p.HasLeft())
	require.True(t, give(p, time.Second, machine.Fire{Timer: ProbeTimer{}}).Empty())
}

func TestAccusersArePartOfTheEncoding(t *testing.T) {
	a, b := suspicion{accusers: [4]machine.NodeID{2}, n: 1}, suspicion{accusers: [4]machine.NodeID{3}, n: 1}
	require.NotEqual(t, a.appendTo(nil), b.appendTo(nil))
}

// The application is not notified of a suspicion that the member refutes.
func TestRefutingASuspicionReportsNoChange(t *testing.T) {
	p := prober(t, 3, Config{})
	out := give(p, time.Second, machine.Receive{From: 2, Message: Tell{[]News{{Member: Member{1, first, Suspect}}}}})
	require.Equal(t, first+1, p.own())
	require.Empty(t, out.Applies)
}

func TestASmallGroupIgnoresStaleSuspicions(t *testing.T) {
	p := prober(t, 3, Config{})
	give(p, time.Second, machine.Receive{From: 2, Message: Tell{[]News{{Member: Member{2, first + 1, Alive}}}}})
	out := give(p, time.Second, machine.Receive{From: 3, Message: Tell{[]News{{Member: Member{2, first, Suspect}}}}})
	require.Empty(t, out.Action)
}

func TestMeetIsAnsweredWithAllMembers(t *testing.T) {
	p := prober(t, 2, Config{})
	newcomer := News{Member: Member{3, first, Alive}}
	out := give(p, time.Second, machine.Receive{From: 3, Message: Meet{[]News{newcomer}}})
	require.Len(t, out.Sends, 1)
	require.EqualValues(t, 3, out.Sends[0].To)
	require.Equal(t, Tell{[]News{{Member: Member{1, first, Alive}}, {Member: Member{2, first, Alive}}, newcomer}}, out.Sends[0].Message)
}

// Until its last meeting, a newcomer may know only a part of the group.
func TestANewcomerDoesNotAnswerMeet(t *testing.T) {
	for unmet := uint8(1); unmet <= meetings; unmet++ {
		p := prober(t, 2, Config{})
		p.unmet = unmet
		other := News{Member: Member{3, first, Alive}}
		out := give(p, time.Second, machine.Receive{From: 3, Message: Meet{[]News{other}}})
		require.Empty(t, out.Sends, "%d meetings to go", unmet)
	}
}

func TestAHeartbeatWithANewIncarnationEndsTheSilence(t *testing.T) {
	protocol, err := New(Config{Members: []machine.NodeID{1, 2}, Heartbeats: estimate.Fixed{Timeout: 3 * time.Second}})
	require.NoError(t, err)
	var out machine.Output
	w := protocol.Recover(1, protocol.Empty(1), &out).(*Watcher)
	w.Step(machine.At{Input: machine.Persisted{Seq: out.Seq}}, &machine.Output{})
	require.Positive(t, w.Level(2, time.Second))
	beat := Beat{[]News{{Member: Member{2, first + 1, Alive}}}}
	w.Step(machine.At{Now: time.Second, Input: machine.Receive{From: 2, Message: beat}}, &machine.Output{})
	require.Zero(t, w.Level(2, time.Second))
}
