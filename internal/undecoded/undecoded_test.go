package undecoded_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/undecoded"
)

func TestTheResultAloneIsNoFailure(t *testing.T) {
	mark := undecoded.Now()
	require.False(t, mark.Failed(undecoded.Result))
	undecoded.Note("a", errors.New("about a"))
	require.True(t, mark.Failed(undecoded.Result))
	require.False(t, mark.Failed("=1"))
}

func TestEachCommandGetsItsOwnReason(t *testing.T) {
	long := strings.Repeat("x", 1000)
	undecoded.Note("first", errors.New("before the mark"))
	mark := undecoded.Now()
	undecoded.Note("", errors.New("about an empty query"))
	undecoded.Note("first", errors.New("about the first"))
	undecoded.Note(long, errors.New("about the long one"))
	undecoded.Note("last", errors.New("about the last"))

	require.Equal(t, "about the first", mark.Reason("prefix:first"))
	require.Equal(t, "about the long one", mark.Reason(long))
	require.Equal(t, "about the last", mark.Reason("compressed"))
}

func TestOnlyTheMarkedMemoryIsRejected(t *testing.T) {
	entry := strings.Clone("header, then the command")
	undecoded.Reject(entry)
	require.True(t, undecoded.IsRejected(entry[8:]))
	require.False(t, undecoded.IsRejected(strings.Clone(entry)))
	undecoded.Release(entry)
	require.False(t, undecoded.IsRejected(entry[8:]))
}
