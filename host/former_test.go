package host_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

func TestOnlyTheEarliestFormerPeersAreForgotten(t *testing.T) {
	onSite(t, func(s *site) {
		const guest, member, distant, earliest, last = 2, 3, 4, 5, 1005
		s.found(1, 1)
		require.NoError(s, s.open(dynamic(s.network, guest, 1)))
		s.stop(1)
		folder, files := s.configs[1].Folder, []string{"PEERS", "ADDRESSES"}
		table := map[machine.NodeID]string{}
		for id := machine.NodeID(member); id <= last; id++ {
			table[id] = "gone:1"
		}
		for _, file := range files {
			require.NoError(s, metafile.WriteJSON(folder, file, table))
		}
		requireForgotten := func(want ...machine.NodeID) {
			s.Helper()
			time.Sleep(40 * time.Second) // virtual
			for _, file := range files {
				var stored map[machine.NodeID]string
				require.NoError(s, metafile.ReadJSON(folder, file, &stored))
				var missing []machine.NodeID
				for id := machine.NodeID(guest); id <= last; id++ {
					if stored[id] == "" {
						missing = append(missing, id)
					}
				}
				require.Equal(s, want, missing, file)
			}
		}
		s.restart(1)
		g, _ := startGroup(s.T, s.hosts[guest], 1)
		g.SetPeers(map[machine.NodeID]string{1: ""})
		requireForgotten() // no group has listed the members

		g, _ = startGroup(s.T, s.hosts[1], 1)
		g.SetAddress(distant, "")
		g.SetPeers(map[machine.NodeID]string{1: "", member: ""})
		requireForgotten(earliest)

		s.stop(1)
		s.restart(1)
		g, _ = startGroup(s.T, s.hosts[1], 1)
		g.SetPeers(map[machine.NodeID]string{1: ""})
		requireForgotten(earliest, earliest+1, earliest+2)
	})
}
