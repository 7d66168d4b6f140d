package released

// This file must use only the API that all releases since 15c13a1f2 have.

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/replicated"
)

func writeSince15c13a1f2(t *testing.T) {
	each(t, fixturesSince15c13a1f2, func(e *env) {
		write(e, func(service) {})
		e.saveDirectories()
	})
	each(t, fixturesSince15c13a1f2, (*env).saveTranscript)

	for name, zone := range valueZones {
		t.Run(zone, func(t *testing.T) {
			setMachineZone(t, zone)
			each(t, []fixture{{name: name}}, writeValues)
		})
	}
	t.Run("clips", func(t *testing.T) { writeClips(t) })
	each(t, []fixture{{name: "register-deleted"}}, writeDeletedRegister)
	each(t, []fixture{{name: "wiped"}}, writeWipedFounder)
	each(t, []fixture{{name: "scale"}}, writeScaleLoop)
}

func writeValues(e *env) {
	e.runValueStores(anySamples.store)
	e.saveDirectories()
	e.save(e.name+".txt", e.dumpValues())
}

// writeDeletedRegister deletes a register while node 3 is down, so that no node can
// remove its data yet.
func writeDeletedRegister(e *env) {
	e.runNothing(func() {
		registers := e.openDeletable(1, 2, 3)
		for _, r := range registers {
			require.NoError(e, r.Join(e.ctx()))
		}
		require.NoError(e, registers[2].Update(e.ctx(), func(string) (string, error) { return "value", nil }))
		settle()
	})
	e.runNothing(func() {
		require.NoError(e, e.openDeletable(1, 2)[0].Delete(e.ctx()))
		settle()
	})
	e.saveDirectories()
}

// writeWipedFounder starts node 1 of three alone on an empty disk, behind a partition.
func writeWipedFounder(e *env) {
	var members []*host.Host
	for _, id := range peers.IDs() {
		members = append(members, must(e.openHost(id, peers)))
	}
	time.Sleep(time.Minute)
	require.NoError(e, members[0].Close())
	require.NoError(e, os.RemoveAll(e.config(1).Dir))
	time.Sleep(time.Minute)

	e.network.Isolate("node1")
	wiped := must(e.openHost(1, replicated.Peers{1: peers[1]}))
	e.network.Rejoin("node1")
	time.Sleep(time.Minute)
	require.ErrorContains(e, wiped.Close(), "was their member before")
	for _, h := range members[1:] {
		require.NoError(e, h.Close())
	}
	e.saveDirectories()
}

func writeScaleLoop(e *env) {
	running := e.runScaleLoop(nil, 7*time.Minute, 450, 150)
	require.Len(e, running, 2)
	e.save("scale.txt", strings.Join(running, "\n")+"\n")
	e.saveDirectories()
}
