//go:build extended

package processes

import (
	"testing"

	"github.com/stretchr/testify/require"

	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Growth itself runs in tenet verify.
func TestJudge(t *testing.T) {
	for want, change := range map[string]func([]holdings){
		"":                      func([]holdings) {},
		"1 retired":             func(all []holdings) { all[0].Layout.Retired++ },
		"node 2 has version":    func(all []holdings) { all[1].Layout.Version++ },
		"node 1 has these":      func(all []holdings) { all[0].Keys[0] = 1 },
		"node 3 has these":      func(all []holdings) { all[2].Keys[1024]-- },
		"node 4 has these":      func(all []holdings) { all[3].Keys[1024] = 5 },
		"is on the nodes [1 2]": func(all []holdings) { all[0].Layout.Shards[0].Nodes = []machine.NodeID{1, 2} },
		"expected 3 times 6":    func(all []holdings) { all[0].Total++ },
	} {
		l := shard.Layout{Members: make([]replicated.Member, 4), Shards: []shard.Shard{{Number: 1024, Nodes: []machine.NodeID{1, 2, 3}}}}
		var all []holdings
		for id := range machine.NodeID(4) {
			all = append(all, holdings{Node: id + 1, Layout: l, Keys: map[int]int{0: 0, 1024: 5}, Total: 5})
		}
		delete(all[3].Keys, 1024)
		change(all)
		if stored, err := judge(all); want == "" {
			require.NoError(t, err)
			require.Equal(t, []int{5, 5, 5, 0}, stored)
		} else {
			require.ErrorContains(t, err, want)
		}
	}
}
