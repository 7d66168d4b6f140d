package roster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

func TestCountSeeds(t *testing.T) {
	node := func(id machine.NodeID) card { return card{Report: clusterid.Report{ID: id}} }
	self := node(1)
	responses := map[string]card{"self:1": self, "10.0.0.1:1": self, "two:1": node(2), "10.0.0.2:1": node(2), "[fd00::3]:1": node(3)}
	for _, c := range []struct {
		name       string
		addresses  []string
		places     int
		selfSeeded bool
	}{
		{"no address", nil, 0, false},
		{"a name and an address of one node", []string{"two:1", "10.0.0.2:1"}, 1, false},
		{"both of this node", []string{"self:1", "10.0.0.1:1", "two:1"}, 2, true},
		{"a silent address", []string{"10.0.0.2:1", "10.0.0.9:1"}, 2, false},
		{"a silent address of an unused family", []string{"10.0.0.2:1", "[::1]:1"}, 1, false},
		{"the same with IPv6", []string{"[fd00::3]:1", "10.0.0.9:1", "[fd00::9]:1"}, 2, false},
		{"only silent addresses", []string{"10.0.0.9:1", "[::1]:1"}, 2, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			places, selfSeeded := countSeeds(c.addresses, responses, self)
			require.Equal(t, c.places, places)
			require.Equal(t, c.selfSeeded, selfSeeded)
		})
	}
}
