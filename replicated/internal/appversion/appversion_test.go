package appversion

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

type fixedReplicas compare.Survey

func (fixedReplicas) Poll(context.Context, uint64) (uint64, error) { return 0, nil }
func (r fixedReplicas) Survey() compare.Survey                     { return compare.Survey(r) }

func running(id machine.NodeID, version uint64) compare.Replica {
	return compare.Replica{ID: id, Announcement: compare.Announcement{Epoch: 1, Version: version}}
}

func TestRequireChecksAllMembers(t *testing.T) {
	for name, c := range map[string]struct {
		own     uint64
		peer    compare.Replica
		witness bool
		problem string
	}{
		"all are upgraded":     {own: 2, peer: running(2, 3)},
		"the peer is behind":   {own: 2, peer: running(2, 1), problem: "node 2 runs version 1"},
		"this node is behind":  {own: 1, peer: running(2, 2), problem: "node 1 runs version 1"},
		"a witness needs none": {peer: running(2, 2), witness: true},
		"the peer is down":     {own: 2, peer: compare.Replica{ID: 2}, problem: "node 2 has announced no version"},
	} {
		var proposed []string
		checker := NewChecker(nil, Config{
			Replicas: fixedReplicas{
				Members: replog.Membership{Members: replog.Voters(1, 2)},
				Self:    running(1, c.own),
				Peers:   []compare.Replica{c.peer},
			},
			CatchUp: func(context.Context) error { return nil },
			Witness: func() bool { return c.witness },
			Propose: func(_ context.Context, entry string) (rsm.Outcome, error) {
				proposed = append(proposed, entry)
				return rsm.Outcome{Kind: rsm.Applied}, nil
			},
		})
		err := checker.Require(t.Context(), 2)
		if c.problem != "" {
			require.ErrorIs(t, err, ErrVersion, name)
			require.ErrorContains(t, err, c.problem, name)
			require.Empty(t, proposed, name)
			continue
		}
		require.NoError(t, err, name)
		require.NoError(t, checker.Require(t.Context(), 2), name)
		require.Equal(t, []string{Entry(2)}, proposed, name)
	}
}
