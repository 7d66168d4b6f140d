package lock

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A client whose clock is ahead has raised the tokens above the wall clock.
func TestTokensGrowAfterARestoreDespiteAFastClock(t *testing.T) {
	now := time.Unix(1e9, 0)
	for _, ahead := range []time.Duration{time.Hour, 1000 * time.Hour} {
		table := NewTable()
		take := func(wall time.Time) Token {
			stamp := Stamp{Wall: uint64(wall.UnixMicro())}
			s := decoded(t, table.Apply(0, Command{stamp, Open{1}}.Encode())).Session
			defer do(t, table, 0, Close{s})
			return decoded(t, table.Apply(0, Command{stamp, exclusive(s, 1)}.Encode())).Grant.Token
		}
		take(now.Add(ahead))
		backup := written(t, table)
		lost := take(now.Add(ahead + time.Minute))
		require.NoError(t, table.Restore(bytes.NewReader(backup)))
		table.Renumber("a", now.Add(2*time.Minute))
		require.Greater(t, take(now.Add(2*time.Minute)), lost)

		renumbered := written(t, table)
		require.NoError(t, table.Restore(bytes.NewReader(renumbered)))
		table.Renumber("a", now.Add(time.Hour))
		require.Equal(t, renumbered, written(t, table), "a repeat has no effect")
	}
}

func TestAReaderThatJoinsThoseOfABackupGetsALargerToken(t *testing.T) {
	table := NewTable()
	session := do(t, table, 0, Open{1}).Session
	read := func(request uint64) Token {
		return do(t, table, 0, Acquire{Session: session, Request: request, Name: "a", Limit: Unlimited}).Grant.Token
	}
	before := read(1)
	table.Renumber("a", time.Unix(1e9, 0))
	require.Greater(t, read(2), before)
}
