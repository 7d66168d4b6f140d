//go:build extended

package group_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/machine"
)

func TestMembersJoinBySeeds(t *testing.T) {
	for name, test := range map[string]struct {
		config detector.Config
		size   machine.NodeID
	}{
		"probes":                {detector.Config{}, 6},
		"probes in large group": {detector.Config{}, 10},
		"heartbeats":            {detector.Config{Heartbeats: estimate.Phi{Threshold: 8}}, 6},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startGroup(t, test.config, true)
				defer c.close()
				for id := machine.NodeID(4); id <= test.size; id++ { // the seeds know only some of the others
					require.NoError(t, c.seeded(id, fmt.Sprint("node", id), "nobody:1", peers[1+id%3]))
				}
				c.agree(int(test.size))
				for _, d := range c.members {
					require.Zero(t, d.Quality().Mistakes)
				}

				// Two members move at once, and cannot announce that to each other.
				require.NoError(t, c.members[4].Close())
				require.NoError(t, c.members[5].Close())
				require.NoError(t, c.seeded(4, "moved4", "nobody:1"))
				require.NoError(t, c.seeded(5, "moved5", "nobody:1"))
				c.agree(int(test.size))

				// Nobody calls a member that has left, and its Peers lack most members.
				require.NoError(t, c.members[1].Leave(t.Context()))
				time.Sleep(5 * time.Second)
				c.join(1)
				c.agree(int(test.size))
			})
		})
	}
}
