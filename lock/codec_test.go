package lock

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestCommandsAreReadAsTheyWereWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawCommand(t, &reference{tick: 1, last: 9})
		decoded, err := DecodeCommand(c.Encode())
		if c.Check() != nil {
			require.Error(t, err)
			return
		}
		require.NoError(t, err)
		require.Equal(t, c, decoded)
	})
}

func TestBadCommandsAreRefused(t *testing.T) {
	good := Acquire{Session: 1, Request: 1, Name: "a", Limit: 1}
	change := func(f func(*Acquire)) Command {
		c := good
		f(&c)
		return Command{Op: c}
	}
	for _, c := range []struct {
		command Command
		want    string
	}{
		{Command{}, "Command.Op is nil"},
		{Command{Op: Open{}}, "a time to live of 0 ticks, expected 1 to 1048576"},
		{Command{Op: Open{MaxTTL + 1}}, "a time to live of 1048577 ticks"},
		{Command{Stamp{Wall: maxWall + 1}, Renew{1}}, "the wall clock is at 4611686018427387905"},
		{change(func(a *Acquire) { a.Request = 0 }), "the request ID is 0"},
		{change(func(a *Acquire) { a.Name, a.Request = "", 0 }), "the request ID is 0; the lock name has 0 bytes, expected 1 to 1024"},
		{change(func(a *Acquire) { a.Limit = 0 }), "the limit is 0"},
		{change(func(a *Acquire) { a.Name = strings.Repeat("x", MaxName+1) }), "has 1025 bytes"},
		{change(func(a *Acquire) { a.Note = strings.Repeat("x", MaxNote+1) }), "the note has 4097 bytes, expected at most 4096"},
	} {
		require.ErrorContains(t, c.command.Check(), c.want)
		if c.command.Op != nil {
			table := NewTable()
			require.Equal(t, Malformed, decoded(t, table.Apply(1, c.command.Encode())).Outcome)
			require.Equal(t, NewTable(), table)
		}
	}
	for _, bytes := range []string{"", "\x07\x00\x00\x01", "\x06\x00\x00\x01", "\x01\x00\x00\x01\x00", "\x02\x00\x80\x00\x01"} {
		_, err := DecodeCommand(bytes)
		require.Error(t, err, "%q", bytes)
	}
}

func TestTokens(t *testing.T) {
	for _, token := range []Token{1, 42, 1<<63 - 1} {
		read, err := ParseToken(token.String())
		require.NoError(t, err)
		require.Equal(t, token, read)
	}
	for _, s := range []string{"", "0", "-1", "+1", "01", " 1", "1 ", "x", "9223372036854775808"} {
		_, err := ParseToken(s)
		require.ErrorIs(t, err, ErrNoToken, "%q", s)
	}
}
