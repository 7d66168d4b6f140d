package quorum_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// TestEncodings: these bytes are on disks.
func TestEncodings(t *testing.T) {
	made := func(s quorum.System, err error) quorum.System {
		require.NoError(t, err)
		return s
	}
	for encoded, s := range map[string]quorum.System{
		"\x01\x03\x01\x02\x03":             made(quorum.Majority(3, 1, 2)),
		"\x02\x02\x01\x02\x01\xac\x02":     made(quorum.Flexible(2, 1, 300, 1)),
		"\x03\x03\x02\x02\x04\x05\x01\x03": made(quorum.Weighted(3, 2, quorum.Member{5, 3}, quorum.Member{4, 1})),
		"\x04\x02\x02\x01\x02\x01\x03":     made(quorum.Grid([]machine.NodeID{1, 2}, []machine.NodeID{3})),
		"\x05\x01\x01\x01\x01\x01\x02":     made(quorum.Joint(made(quorum.Majority(1)), made(quorum.Majority(2)))),
	} {
		require.Equal(t, encoded, s.Encode())
		require.Equal(t, s, made(quorum.Decode(encoded)))
	}
}

func TestBadEncodingsAreRefused(t *testing.T) {
	for encoded, want := range map[string]string{
		"":                            "expected the kind of system",
		"\x00":                        "the kind of system is 0",
		"\x01\x7f":                    "expected the number of nodes, at most 64",
		"\x01\x02\x01":                "0 bytes before the end: expected a node",
		"\x01\x02\x02\x01":            "expected exactly the canonical encoding",
		"\x01\x01\x01\x00":            "expected exactly the canonical encoding",
		strings.Repeat("\x05", 1<<20): "more than 64 systems are joined",
	} {
		_, err := quorum.Decode(encoded)
		require.ErrorContains(t, err, want)
	}
	_, err := quorum.Decode("\x02\x01\x01\x02\x01\x02")
	require.ErrorAs(t, err, new(*quorum.DisjointError))
}
