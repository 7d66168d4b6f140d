package replog_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestChangesThatAreRefused(t *testing.T) {
	from := []replog.Member{{ID: 1}, {ID: 2, Kind: replog.Witness}}
	var many []replog.Member
	for id := range machine.NodeID(65) {
		many = append(many, replog.Member{ID: id + 3})
	}
	require.NoError(t, replog.CheckChange(from, many[:62]))
	for says, to := range map[string][]replog.Member{
		"there is no voter":              {{ID: 1, Kind: replog.Learner}},
		"there is a node 0":              replog.Voters(0),
		"node 1 follows node 1":          replog.Voters(1, 1),
		"node 1 has kind 3":              {{ID: 1, Kind: 3}},
		"has 1025 bytes":                 {{ID: 1, Address: strings.Repeat("x", 1025)}},
		"cannot become a voter":          replog.Voters(2),
		"cannot become a witness":        {{ID: 1, Kind: replog.Witness}, {ID: 3}},
		"there are 65, expected":         many,
		"there are 65 during the change": many[:63],
	} {
		err := replog.CheckChange(from, to)
		require.ErrorIs(t, err, replog.ErrMembers)
		require.ErrorContains(t, err, says)
	}
}

func TestMembersHaveOneEncoding(t *testing.T) {
	const encoded = "\x02\x01\x00\x00\xac\x02\x01\x03b:1"
	members := []replog.Member{{ID: 1}, {ID: 300, Kind: replog.Learner, Address: "b:1"}}
	require.Equal(t, encoded, string(replog.AppendMembers(nil, members)))
	read, rest, err := replog.CutMembers(encoded + "rest")
	require.NoError(t, err)
	require.Equal(t, members, read)
	require.Equal(t, "rest", rest)

	bad := []string{"\x80\x00", "\x41", "\x01\x00\x00\x00", "\x01\x81\x80\x80\x80\x10\x00\x00"}
	for n := range len(encoded) {
		bad = append(bad, encoded[:n])
	}
	for _, s := range bad {
		_, _, err := replog.CutMembers(s)
		require.ErrorIs(t, err, replog.ErrMembers, "%q", s)
	}
}
