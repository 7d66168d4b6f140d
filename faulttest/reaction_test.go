//go:build extended

package faulttest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const slow = 20 * time.Second

func TestDefaultFaultsOutlastAFailover(t *testing.T) {
	for name, c := range map[string]settings{
		"stale reads":                 (&cluster{failover: slow}).config(),
		"stale reads, without Leader": withoutLeader(t, (&cluster{failover: slow}).config()),
		// Writes keep succeeding on the old leader, which is no reaction.
		"lost writes":                                (&cluster{failover: slow, asynchronous: true}).config(),
		"lost writes, without Leader":                withoutLeader(t, (&cluster{failover: slow, asynchronous: true}).config()),
		"lost writes of all clients":                 (&cluster{failover: slow, asynchronous: true, direct: true}).config(),
		"lost writes of all clients, without Leader": withoutLeader(t, (&cluster{failover: slow, asynchronous: true, direct: true}).config()),
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := inVirtualTime(t, c)
			require.Equal(t, "invalid", r.Verdict, r.String())
			require.Greater(t, r.Faults()[0].Length, slow)
		})
	}
}

func TestFaultEndsSoonAfterTheReaction(t *testing.T) {
	r, err := inVirtualTime(t, (&cluster{failover: 5 * time.Second, direct: true}).config())
	require.NoError(t, err)
	f := r.Faults()[0]
	require.InDelta(t, 6, f.Reaction.Seconds(), 1)
	require.InDelta(t, 1.5, (f.Length - f.Reaction).Seconds(), 0.5)
	require.Positive(t, f.Succeeded)
	require.Greater(t, f.Called, f.Succeeded)
	require.Empty(t, f.Warning)
	require.Regexp(t, `\ncut, node 1 \(the leader\), at \S+ s for \S+ s: \d+ of \d+ operations succeeded; writes without the node after \S+ s$`, r.String())
}

func TestFaultWaitsForTheClientsOfTheOldLeader(t *testing.T) {
	c := (&cluster{failover: time.Second}).config()
	c.Timeout = 5 * time.Second // they are all blocked in a write when the system reacts
	r, _ := inVirtualTime(t, c)
	require.Equal(t, "invalid", r.Verdict, r.String())
	require.Greater(t, r.Faults()[0].Length, r.Faults()[0].Reaction+defaultLength)
}

func TestOutageFixesTheLength(t *testing.T) {
	for failover, warning := range map[time.Duration]string{
		// The stale reads would begin later, and the pass says so.
		slow:             "nothing shows that the other nodes took over during this fault: to test a failover, raise Outage, or leave it 0",
		time.Millisecond: "",
	} {
		c := (&cluster{failover: failover, direct: warning == ""}).config()
		c.Outage, c.Seed = 6*time.Second, 1
		r, err := inVirtualTime(t, c)
		require.NoError(t, err)
		require.Equal(t, schedule(c)[0].length, r.Faults()[0].Length)
		require.Equal(t, warning, r.Faults()[0].Warning)
	}
}

func TestFailoverLimitsTheWait(t *testing.T) {
	for setting, limit := range map[time.Duration]float64{0: 30, time.Minute: 60} {
		c := (&cluster{failover: time.Hour, direct: true}).config()
		c.Failover = setting
		r, err := inVirtualTime(t, c)
		require.NoError(t, err)
		require.InDelta(t, limit+1.5, r.Faults()[0].Length.Seconds(), 0.5)
		require.Zero(t, r.Faults()[0].Reaction)
		require.Contains(t, r.String(), "\n  warning: nothing shows that the other nodes took over during this fault: raise Failover")
	}
}

func TestCutOfAFollower(t *testing.T) {
	c := withoutLeader(t, (&cluster{}).config())
	follower := func(system *cluster, hook bool) FaultReport {
		other := system.config()
		other.Faults, other.Seed, system.leader = c.Faults, c.Seed, 2
		if !hook {
			other.Leader = nil
		}
		r, err := inVirtualTime(t, other)
		require.NoError(t, err)
		require.False(t, r.Faults()[0].Leader)
		return r.Faults()[0]
	}
	require.Positive(t, follower(&cluster{}, false).Reaction, "its clients have errors")
	require.Positive(t, follower(&cluster{direct: true}, true).Reaction, "a healthy node leads")
	// Nothing distinguishes this from a leader that has not yet been replaced.
	require.Contains(t, follower(&cluster{direct: true}, false).Warning, "set Leader")
}
