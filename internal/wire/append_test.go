package wire

import (
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

type letter byte

func (l letter) AppendTo(b []byte) []byte { return append(b, byte(l)) }

func TestAppend(t *testing.T) {
	for want, appendTo := range map[string]func([]byte) []byte{
		"\xac\x02":            func(b []byte) []byte { return AppendUint(b, 300) },
		"\x07\x80\x01":        func(b []byte) []byte { return AppendUints(b, 7, 128) },
		"\x02\x07\x80\x01":    func(b []byte) []byte { return AppendUintList(b, []uint32{7, 128}) },
		"\x01\x00":            func(b []byte) []byte { return AppendBool(AppendBool(b, true), false) },
		"\x02hi":              func(b []byte) []byte { return AppendString(b, "hi") },
		"\x03\x01a\x00\x02bc": func(b []byte) []byte { return AppendStrings(b, []string{"a", "", "bc"}) },
		"\x02xy":              func(b []byte) []byte { return AppendList(b, []letter{'x', 'y'}) },
	} {
		b := append(make([]byte, 0, 16), '>')
		require.Equal(t, ">"+want, string(appendTo(b)))
		require.Zero(t, testing.AllocsPerRun(3, func() { appendTo(b) }), "%q", want)
	}
}

func TestPrefixLength(t *testing.T) {
	for _, n := range []int{0, 127, 128, 1 << 14} {
		s := strings.Repeat("x", n)
		require.Equal(t, AppendString([]byte(">"), s), PrefixLength([]byte(">"+s), 1))
	}
}

func TestFinish(t *testing.T) {
	r := OfString("\xff\xff\xff\xff\x0f")
	id, err := Finish(r, "ping", r.Node())
	require.NoError(t, err)
	require.EqualValues(t, uint32(math.MaxUint32), id)

	r = OfString("\x07\x80\x80\x80\x80\x10")
	tag := r.Byte("the tag")
	require.Zero(t, r.Node())
	tag, err = Finish(r, "ping", tag)
	require.Zero(t, tag)
	require.ErrorIs(t, err, ErrMalformed)
	require.EqualError(t, err, "ping: malformed encoding, before byte 6 of 6: a node is 4294967296, expected at most 4294967295")

	own := errors.New("own")
	require.ErrorIs(t, r.EndAs(own), own)
	require.NotErrorIs(t, r.EndAs(own), ErrMalformed)
}
