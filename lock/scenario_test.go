package lock

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

// The scenarios are those of mutants/scenarios.md. Those about time on real clocks
// are in package client.

func do(t *testing.T, table *Table, seen uint64, op Op) Answer {
	t.Helper()
	c := Command{Stamp{Seen: seen}, op}
	require.NoError(t, c.Check())
	return decoded(t, table.Apply(0, c.Encode()))
}

func exclusive(session, request uint64) Acquire {
	return Acquire{Session: session, Request: request, Name: "a", Limit: 1}
}

// pass moves the time by so many ticks.
func pass(t *testing.T, table *Table, ticks int) {
	t.Helper()
	for range ticks {
		do(t, table, table.tick, Renew{})
	}
}

func TestScenarioL03_ALateOpinionOfTheTimeEndsNoSession(t *testing.T) {
	table := NewTable()
	s := do(t, table, 0, Open{2}).Session
	seen := table.tick
	pass(t, table, 1)
	do(t, table, 0, Renew{s})
	for range 10 { // from those who saw the first tick, and were slow to say so
		require.Equal(t, seen+1, do(t, table, seen, Renew{}).Tick)
	}
	require.Equal(t, Done, do(t, table, 0, Renew{s}).Outcome)
}

func TestScenarioL04_TheTimeToLiveDoesNotBeginAnew(t *testing.T) {
	table := NewTable()
	s := do(t, table, 0, Open{5}).Session
	for tick := range 5 {
		pass(t, table, 1)
		require.NotNil(t, table.session(s), "after tick %d", tick)
		restarted := NewTable() // every node restarts, and another leads
		require.NoError(t, restarted.Restore(bytes.NewReader(written(t, table))))
		table = restarted
	}
	pass(t, table, 1)
	require.Nil(t, table.session(s), "restarts do not make it live longer")
}

func TestScenarioL05_AWallClockThatJumpsEndsNoSession(t *testing.T) {
	table := NewTable()
	s := do(t, table, 0, Open{1}).Session
	for _, wall := range []uint64{1 << 60, 0, 1} {
		c := Command{Stamp{Wall: wall}, Renew{s}}
		require.Equal(t, Answer{Outcome: Done, Tick: 1}, decoded(t, table.Apply(0, c.Encode())))
	}
}

func TestScenarioL09_AReleaseFreesNobodyElsesLock(t *testing.T) {
	table := NewTable()
	one, other := do(t, table, 0, Open{9}).Session, do(t, table, 0, Open{9}).Session
	require.Equal(t, Granted, do(t, table, 0, exclusive(one, 1)).Outcome)
	require.Equal(t, Waiting, do(t, table, 0, exclusive(other, 1)).Outcome)
	require.Equal(t, Done, do(t, table, 0, Release{Session: one, Request: 1}).Outcome)
	require.Equal(t, Absent, do(t, table, 0, Release{Session: one, Request: 1}).Outcome, "it has the lock no more")
	require.Equal(t, Granted, decoded(t, table.Query(Standing{other, 1}.Encode())).Outcome)
}

func TestScenarioL10_ASessionGetsNothingOfAnOldOne(t *testing.T) {
	table := NewTable()
	old := do(t, table, 0, Open{1}).Session
	do(t, table, 0, exclusive(old, 1))
	pass(t, table, 2)
	renewed := do(t, table, 0, Open{1}).Session
	require.Greater(t, renewed, old)
	require.Equal(t, Absent, decoded(t, table.Query(Standing{renewed, 1}.Encode())).Outcome)
	require.Equal(t, Gone, do(t, table, 0, exclusive(old, 2)).Outcome)
}

func TestScenarioL13_AWaiterWhoseSessionHasExpiredLeavesTheQueue(t *testing.T) {
	table := NewTable()
	holder, waiter, last := do(t, table, 0, Open{9}).Session, do(t, table, 0, Open{1}).Session, do(t, table, 0, Open{9}).Session
	for _, s := range []uint64{holder, waiter, last} {
		do(t, table, 0, exclusive(s, 1))
	}
	pass(t, table, 2)
	require.Equal(t, Gone, decoded(t, table.Query(Standing{waiter, 1}.Encode())).Outcome)
	do(t, table, 0, Release{Session: holder, Request: 1})
	require.Equal(t, []Handover{{last, 1, Grant{Token: 5}}}, table.Handed())
}

// A backup is restored, and what came after it is forgotten: but no number.
func TestScenarioL15_TokensGrowAfterARestore(t *testing.T) {
	table := NewTable()
	backup := written(t, table)
	take := func(wall uint64) Token {
		s := decoded(t, table.Apply(0, Command{Stamp{Wall: wall}, Open{1}}.Encode())).Session
		return decoded(t, table.Apply(0, Command{Stamp{Wall: wall}, exclusive(s, 1)}.Encode())).Grant.Token
	}
	before := take(1_000_000)
	require.NoError(t, table.Restore(bytes.NewReader(backup)))
	require.Greater(t, take(1_000_010), before)
}

// One of two has a lock that readers want too. Its session ends, and its late write
// is refused as soon as the next reader has come.
func TestReadersHaveLargerTokensThanOthersBefore(t *testing.T) {
	table := NewTable()
	var sessions [3]uint64
	for i, limit := range []uint64{Unlimited, 2, Unlimited} {
		sessions[i] = do(t, table, 0, Open{9}).Session
		a := do(t, table, 0, Acquire{Session: sessions[i], Request: 1, Name: "a", Limit: limit})
		require.Equal(t, i == 0, a.Outcome == Granted, "request %d", i)
	}
	token := func(session uint64) Token { return decoded(t, table.Query(Standing{session, 1}.Encode())).Grant.Token }
	do(t, table, 0, Release{Session: sessions[0], Request: 1})
	two := token(sessions[1])
	require.NotZero(t, two)
	do(t, table, 0, Close{sessions[1]})
	require.Greater(t, token(sessions[2]), two)
}

// A client that gave an Acquire up says so, and the command still comes.
func TestScenarioL07_ADelayedRequestTakesNoLock(t *testing.T) {
	table := NewTable()
	s := do(t, table, 0, Open{9}).Session
	require.Equal(t, Absent, do(t, table, 0, Release{Session: s, Request: 1, Last: true}).Outcome)
	require.Equal(t, Absent, do(t, table, 0, exclusive(s, 1)).Outcome)
	require.Empty(t, table.locks)
}

// Clients open sessions and are never heard of again, and nobody moves the time.
// Only sessions that nobody needs make room.
func TestScenarioL07_SessionsThatNobodyEndsMakeRoom(t *testing.T) {
	table := NewTable()
	holder := do(t, table, 0, Open{9}).Session
	do(t, table, 0, exclusive(holder, 1))
	for range 2 * maxSessions {
		do(t, table, 0, Open{9})
	}
	require.Len(t, table.sessions, maxSessions)
	require.Equal(t, Granted, do(t, table, 0, exclusive(holder, 1)).Outcome)
}
