//go:build extended

package multipaxos_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// forgetful is a cluster of three whose node 3 loses its storage in every crash.
type forgetful struct{ *multipaxos.Protocol }

func (forgetful) Empty(machine.NodeID) machine.Durable { return &replaceable{&multipaxos.Storage{}} }

func (f forgetful) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	s := storage.(*replaceable).Storage
	if id != 3 || s.Promised().Round == 0 {
		return f.Protocol.Recover(id, s, out)
	}
	c := small(3, 2)
	c.Join = s.Life() + 1
	return must(multipaxos.New(c)).Recover(id, &multipaxos.Storage{}, out)
}

// replaceable is storage that begins anew with the first record of each life.
type replaceable struct{ *multipaxos.Storage }

func (r *replaceable) Add(record machine.Record) error {
	if _, first := record.(multipaxos.Joined); first {
		r.Storage = &multipaxos.Storage{}
	}
	return r.Storage.Add(record)
}

func (r *replaceable) Clone() machine.Durable {
	return &replaceable{r.Storage.Clone().(*multipaxos.Storage)}
}

func TestSimulationsWithLostStorage(t *testing.T) {
	const seated = "storage that was lost twice has a seat"
	p := must(multipaxos.New(small(3, 2)))
	w := logtest.Usual(p, 3)
	w.SnapshotEvery = 3
	hasSeat := func(w *explore.World, life uint64) error {
		if n, up := w.Nodes[2].Machine.(*multipaxos.Node); !up || n.Repairing() || n.Life() < life {
			return errors.New("node 3 has no seat")
		}
		return nil
	}
	totals := simulate(t, &w, func(s *explore.System) {
		s.Protocol = forgetful{p}
		s.Properties = append(s.Properties,
			explore.Property{Name: seated, Kind: explore.Reachable, Holds: func(w *explore.World) error { return hasSeat(w, 2) }},
			explore.Property{Name: "node 3 gets a seat", Kind: explore.Eventually, Holds: func(w *explore.World) error { return hasSeat(w, 0) }})
	})
	require.NotContains(t, totals.Unreached(), seated)
}
