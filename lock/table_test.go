package lock

import (
	"bytes"
	"io"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

var names = []string{"a", "b", "orders/42"}

// drawCommand draws a command that has a chance to mean something: sessions are
// few, and so are their requests.
func drawCommand(t *rapid.T, m *reference) Command {
	session := rapid.Custom(func(t *rapid.T) uint64 {
		if len(m.sessions) == 0 || rapid.IntRange(0, 9).Draw(t, "stranger") == 0 {
			return rapid.Uint64Range(0, m.last+1).Draw(t, "number")
		}
		return rapid.SampledFrom(m.sessions).Draw(t, "of").id
	})
	c := Command{Stamp: Stamp{Wall: rapid.Uint64Range(0, 200).Draw(t, "wall")}}
	if rapid.IntRange(0, 3).Draw(t, "seen") == 0 {
		c.Seen = m.tick - rapid.SampledFrom([]uint64{0, 0, 0, 1}).Draw(t, "late")
	}
	request := rapid.Uint64Range(1, 6)
	switch rapid.IntRange(0, 10).Draw(t, "op") {
	case 0:
		c.Op = Open{rapid.Uint64Range(1, 5).Draw(t, "ttl")}
	case 1:
		c.Op = Renew{session.Draw(t, "session")}
	case 2, 3, 4, 5, 6:
		c.Op = Acquire{
			Session: session.Draw(t, "session"), Request: request.Draw(t, "request"), Name: rapid.SampledFrom(names).Draw(t, "name"),
			Limit: rapid.SampledFrom([]uint64{1, 1, 1, Unlimited, Unlimited, 2, 3}).Draw(t, "limit"), Try: rapid.IntRange(0, 4).Draw(t, "try") == 0, Note: rapid.SampledFrom(names).Draw(t, "note"),
		}
	case 7, 8:
		c.Op = Release{session.Draw(t, "session"), request.Draw(t, "request"), rapid.IntRange(0, 9).Draw(t, "last") == 0}
	case 9:
		c.Op = RenewAll{rapid.SliceOfN(session, 1, 3).Draw(t, "sessions")}
	default:
		c.Op = Close{session.Draw(t, "session")}
	}
	return c
}

func decoded(t require.TestingT, s string) Answer {
	a, err := DecodeAnswer(s)
	require.NoError(t, err)
	return a
}

func written(t require.TestingT, table *Table) []byte {
	var b bytes.Buffer
	_, err := table.Snapshot().WriteTo(&b)
	require.NoError(t, err)
	return b.Bytes()
}

// TestTableIsTheReference compares all answers with those of the reference, also
// of a table that is replaced by a restored copy at any moment.
func TestTableIsTheReference(t *testing.T) {
	reached := map[Outcome]int{}
	handed := 0
	rapid.Check(t, func(t *rapid.T) {
		table, m := NewTable(), &reference{tick: 1}
		for range rapid.IntRange(1, 120).Draw(t, "commands") {
			c := drawCommand(t, m)
			want := m.apply(c)
			require.Equal(t, want, decoded(t, table.Apply(0, c.Encode())), "%+v", c)
			reached[want.Outcome]++
			for _, h := range table.Handed() {
				if r := m.request(h.Session, h.Request); r != nil { // it may be released by the same command
					handed++
					require.Equal(t, r.grant, h.Grant)
				}
			}
			if rapid.IntRange(0, 9).Draw(t, "restart") == 0 {
				before := written(t, table)
				restored := NewTable()
				require.NoError(t, restored.Restore(bytes.NewReader(before)))
				require.Equal(t, before, written(t, restored))
				table = restored
			}
			for _, name := range names {
				h, err := DecodeHolding(table.Query(Who{name}.Encode()))
				require.NoError(t, err)
				require.Equal(t, m.holding(name), h)
			}
		}
		for _, r := range m.requests {
			want := Answer{Outcome: Waiting, Tick: m.tick, Grant: r.grant}
			if r.grant.Token != 0 {
				want.Outcome = Granted
			}
			require.Equal(t, want, decoded(t, table.Query(Standing{r.session, r.number}.Encode())))
		}
	})
	for _, o := range []Outcome{Done, Granted, Waiting, Busy, Absent, Gone} {
		require.Positive(t, reached[o], "no command was answered: %v", o)
	}
	require.Positive(t, handed, "no lock was handed on")
}

// TestHoldersAndTheirTokens says what users rely on, of any commands: how many
// hold a lock, and that each holder has a larger token than all before, or the
// largest one together with others that have no limit.
func TestHoldersAndTheirTokens(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		table, m := NewTable(), &reference{tick: 1}
		largest := map[string]Token{} // that a lock has had
		var held map[Standing]bool    // who held a lock before the command
		for range rapid.IntRange(1, 120).Draw(t, "commands") {
			c := drawCommand(t, m)
			m.apply(c)
			table.Apply(0, c.Encode())
			now := map[Standing]bool{}
			for _, name := range names {
				q := table.locks[name]
				if q == nil {
					continue
				}
				before := largest[name]
				stays := slices.ContainsFunc(q.holding, func(r request) bool { return held[Standing{r.session, r.number}] })
				for _, r := range q.holding {
					require.LessOrEqual(t, uint64(len(q.holding)), r.limit)
					require.Less(t, r.grant.Permit, r.limit)
					who := Standing{r.session, r.number}
					switch {
					case held[who]:
					case r.limit == Unlimited && stays:
						require.Equal(t, before, r.grant.Token, "lock %s", name)
					default:
						require.Greater(t, r.grant.Token, before, "lock %s", name)
					}
					now[who] = true
					largest[name] = max(largest[name], r.grant.Token)
				}
			}
			held = now
		}
	})
}

func TestRestoreRefusesWhatIsNoSnapshot(t *testing.T) {
	table := NewTable()
	session := decoded(t, table.Apply(1, Command{Op: Open{4}}.Encode())).Session
	table.Apply(2, Command{Op: Acquire{Session: session, Request: 1, Name: "a", Limit: 1}}.Encode())
	table.Apply(3, Command{Op: Acquire{Session: session, Request: 2, Name: "a", Limit: 1, Note: "b"}}.Encode())
	whole := written(t, table)
	require.NoError(t, NewTable().Restore(bytes.NewReader(whole)))
	for i := range whole {
		require.Error(t, NewTable().Restore(bytes.NewReader(whole[:i])), "cut off after %d bytes", i)
	}
	require.Error(t, NewTable().Restore(bytes.NewReader(append(whole, 0))))
	require.ErrorIs(t, NewTable().Restore(io.MultiReader(bytes.NewReader(whole), broken{})), io.ErrClosedPipe)
}

func TestRestoreRejectsARequestOfAnUnknownSession(t *testing.T) {
	table := NewTable()
	session := decoded(t, table.Apply(1, Command{Op: Open{4}}.Encode())).Session
	table.Apply(2, Command{Op: Acquire{Session: session, Request: 1, Name: "a", Limit: 1}}.Encode())
	table.sessions = nil
	require.ErrorContains(t, NewTable().Restore(bytes.NewReader(written(t, table))), `has a request for lock "a"`)
}

// No command leads to these states, so only a corrupt snapshot has them.
func TestRestoreRejectsABrokenInvariant(t *testing.T) {
	const badHolder = `lock "a" has a holder with token`
	for _, c := range []struct {
		name    string
		limit   uint64
		corrupt func(table *Table, holders []request)
		want    string
	}{
		{"two holders of a semaphore have one token", 3, func(_ *Table, h []request) { h[2].grant.Token = h[1].grant.Token }, badHolder},
		{"the first and the last have one token", 3, func(_ *Table, h []request) { h[2].grant.Token = h[0].grant.Token }, badHolder},
		{"shared holders have different tokens", Unlimited, func(_ *Table, h []request) { h[2].grant.Token-- }, badHolder},
		{"a holder has no token", 3, func(_ *Table, h []request) { h[0].grant.Token = 0 }, badHolder},
		{"a permit is beyond the limit", 3, func(_ *Table, h []request) { h[2].grant.Permit = 3 }, badHolder},
		{"an exclusive holder has permit 1", 1, func(_ *Table, h []request) { h[0].grant.Permit = 1 }, badHolder},
		{"two holders have one permit", 3, func(_ *Table, h []request) { h[2].grant.Permit = 1 }, badHolder},
		{"a lock has too many holders", 3, func(_ *Table, h []request) { h[0].limit = 2 }, badHolder},
		{"the last number is no int64", 1, func(table *Table, _ []request) { table.last = 1 << 63 }, "inconsistent header"},
		{"the tick is no int64", 1, func(table *Table, _ []request) { table.tick, table.sessions[0].renewed = 1<<63, 1<<63 }, "inconsistent header"},
	} {
		t.Run(c.name, func(t *testing.T) {
			table := NewTable()
			session := do(t, table, 0, Open{4}).Session
			for number := range uint64(3) {
				do(t, table, 0, Acquire{Session: session, Request: number + 1, Name: "a", Limit: c.limit})
			}
			sound := written(t, table)
			restored := NewTable()
			require.NoError(t, restored.Restore(bytes.NewReader(sound)))

			c.corrupt(table, table.locks["a"].holding)

			require.ErrorContains(t, restored.Restore(bytes.NewReader(written(t, table))), c.want)
			require.Equal(t, sound, written(t, restored), "a rejected snapshot changes nothing")
		})
	}
}

type broken struct{}

func (broken) Read([]byte) (int, error) { return 0, io.ErrClosedPipe }
