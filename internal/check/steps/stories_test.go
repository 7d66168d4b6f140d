//go:build extended

package steps

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/plain"
)

func TestASplitBrainCanLeaveAFollowerWithEachLeader(t *testing.T) {
	followersOfFirst := map[int]bool{}
	for variant := range Variants {
		r := pass(t, voters, Input{Steps: []Step{{Kind: Serve}, {Kind: SplitBrain, Variant: variant}}})
		if !r.leads(r.node(0)) || !r.leads(r.node(1)) {
			continue // the rival has no majority
		}
		followers := 0
		for _, n := range r.world().Nodes[1:] {
			if plain.State[voter](n).term == 1 {
				followers++
			}
		}
		followersOfFirst[followers] = true
	}
	require.Equal(t, map[int]bool{0: true, 1: true}, followersOfFirst)
}
