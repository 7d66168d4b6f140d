package logclock

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

// fastLeader is the clock of node 1, which runs a tenth too fast. The test's time is its own.
type fastLeader struct {
	*Clock
	begun time.Time
}

const beginning = 1_000_000

func newFastLeader() *fastLeader {
	l := &fastLeader{begun: time.Now()}
	v := &view.View{Self: 1, Leader: 1}
	v.Members = replog.Voters(1, 2, 3)
	l.Clock = New(nil, Config{
		View:    func() *view.View { return v },
		Own:     func() uint64 { return beginning + uint64(time.Since(l.begun).Milliseconds()) },
		Ask:     func(machine.NodeID) {},
		Timeout: time.Second,
		MaxAge:  5 * time.Second,
	})
	return l
}

func (l *fastLeader) rightTime() uint64 {
	return beginning + uint64(time.Since(l.begun).Milliseconds())*10/11
}

func TestAnOldReadingIsNoSecondOpinion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newFastLeader()
		require.Zero(t, l.Now())
		l.Receive(2, l.rightTime())
		l.Receive(3, l.rightTime())
		require.Equal(t, l.rightTime(), l.Now())

		time.Sleep(24 * time.Hour)
		require.Zero(t, l.Now(), "as when the node leads again")
		require.Contains(t, l.Problems()[0], "has not read the clocks")

		l.ask(l.config.View())
		time.Sleep(time.Second)
		l.Receive(2, l.rightTime()) // node 3 is down
		require.Equal(t, l.rightTime(), l.Now())
		require.Len(t, l.Problems(), 1)
		require.Contains(t, l.Problems()[0], "the clocks of nodes 2 and 1 differ by 2h10m55s, and no majority")

		l.Receive(3, l.rightTime())
		require.Contains(t, l.Problems()[0], "the clock of node 1 is 2h10m55s ahead")
	})
}

func TestTheFirstReadingDecidesOnlyIfItAgrees(t *testing.T) {
	const behind = 1
	for name, test := range map[string]func(*testing.T, *fastLeader){
		"it agrees": func(t *testing.T, l *fastLeader) {
			l.Receive(2, l.rightTime())
			require.Equal(t, l.rightTime(), l.Now())
		},
		"the next one overrules it": func(t *testing.T, l *fastLeader) {
			l.Receive(2, behind)
			require.Zero(t, l.Now())
			l.Receive(3, l.rightTime())
			require.Equal(t, l.rightTime(), l.Now())
		},
		"no other arrives": func(t *testing.T, l *fastLeader) {
			// The second round is that of a quiet group that wakes, with an old reading.
			for range 2 {
				l.ask(l.config.View())
				l.Receive(2, behind)
				require.Zero(t, l.Now())
				time.Sleep(time.Second)
				require.EqualValues(t, behind+1000, l.Now())
				time.Sleep(3 * time.Second)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newFastLeader()
				l.ask(l.config.View())
				test(t, l)
			})
		})
	}
}

func TestTwoClocksThatAreWrongInTurnAreNoMajority(t *testing.T) {
	const day = 24 * 3600 * 1000
	for name, staysWrong := range map[string]bool{"node 2 was corrected": false, "both are wrong": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newFastLeader()
				l.Receive(2, l.rightTime()+day)
				l.Receive(3, l.rightTime())
				require.Equal(t, l.rightTime(), l.Now())

				time.Sleep(time.Second)
				l.Receive(3, l.rightTime()+day) // the reading of node 2 is a second old
				require.InDelta(t, l.rightTime(), l.Now(), 200)

				time.Sleep(time.Second)
				want := l.rightTime()
				if staysWrong {
					want += day
				}
				l.Receive(3, l.rightTime()+day)
				require.InDelta(t, l.rightTime(), l.Now(), 200, "only one reading confirms it")
				l.Receive(2, want)
				require.InDelta(t, want, l.Now(), 200)
			})
		})
	}
}

func TestALogThatIsAheadOfTheClocksIsAProblem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newFastLeader()
		l.Receive(2, l.rightTime())
		l.Receive(3, l.rightTime())
		l.Observe(l.rightTime() + maxSkew)
		require.Empty(t, l.Problems())
		l.Observe(l.rightTime() + 3600*1000)
		require.Regexp(t, "ahead of the voters' clocks by 1h0m0s, so it runs a tenth slower for 10h0m0s", l.Problems())
	})
}
