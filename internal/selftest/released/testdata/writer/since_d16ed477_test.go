package released

// This file must use only the API that all releases since d16ed477 have.

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/smt"
)

func writeSinceD16ed477(t *testing.T) {
	each(t, fixturesSinceD16ed477, func(e *env) {
		switch e.name {
		case "crashed":
			writeCrashed(e)
		case "changing-raft":
			writeChanging(e, 2) // the catch-up phase, and the joint configuration
		case "changing-multipaxos":
			writeChanging(e, 1)
		case "converted":
			writeConverted(e)
		case "placed":
			write(e, func(service) { saveStoreBackup(e) })
			e.saveDirectories()
		default:
			write(e, func(service) {})
			e.saveDirectories()
		}
	})
	each(t, fixturesSinceD16ed477, (*env).saveTranscript)
	each(t, []fixture{{name: "store-backup"}}, func(e *env) { e.save("store-backup.txt", e.openStoreBackup()) })
	writeProof(newEnv(t, thisRelease, fixture{}))
	writePlans(newEnv(t, thisRelease, fixture{}))
}

func saveStoreBackup(e *env) {
	c := must(cluster.Dial(e.ctx(), []string{peers[1]}, replicated.ClientConfig{Network: e.network.Host("client")}))
	var backup bytes.Buffer
	must(c.Backup(e.ctx(), &backup))
	require.NoError(e, c.Close(e.ctx()))
	e.save("store.backup", backup.String())
}

// writeConverted appends to the logs of 20c9781, without filling their segments.
func writeConverted(e *env) {
	e.unpack("testdata/20c9781/kv-raft.zip")
	time.Sleep(5 * time.Minute) // until after that fixture was written
	e.run(func(s service) {
		s.pad()
		settle()
	})
	e.saveDirectories()
}

// writeCrashed tries crashes until one leaves a part of node 3's last write.
func writeCrashed(e *env) {
	write(e, func(service) {})
	intact := e.dir
	for seed := range uint64(20) {
		e.dir = intact
		crash(e, seed)
		e.saveDirectories()
		var torn bool
		e.run(func(s service) {
			// Node 3 must lack the torn entry and the last write: see startCrashed.
			third := must(s.nodes[2].Status())
			torn = third.Log.Recovery != "" && must(s.nodes[0].Status()).Last == third.Last+2
		})
		if torn {
			return
		}
	}
	e.Fatal("no crash has torn a write")
}

// crash cuts the power of all nodes as soon as a write is acknowledged, while
// node 3 writes an earlier entry. It sets e.dir to a directory with the result.
func crash(e *env, seed uint64) {
	disks := map[machine.NodeID]*disktest.Disk{}
	e.disks = map[machine.NodeID]disk.Folder{}
	for id := range peers {
		disks[id] = disktest.New(seed)
		e.disks[id] = disks[id].Folder()
		copyFolder(e, e.disks[id], must(disk.OS(e.config(id).Dir)))
	}
	s := e.start(e)
	require.NoError(e, s.nodes[0].Transfer(e.ctx(), 1))
	must(s.nodes[0].Do(e.ctx(), "padding")) // opens the client session
	settle()
	stalled := disks[3].Stall("*.wal")
	must(s.nodes[0].Do(e.ctx(), strings.Repeat("padding", 1000))) // many sectors
	<-stalled
	lastWrite := kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put("last", "acknowledged")}}}
	must(s.nodes[0].Do(e.ctx(), lastWrite.Encode()))
	for _, d := range disks {
		d.Crash()
	}
	for _, stop := range e.stops {
		_ = stop() // the node has lost its disk
	}
	e.dir, e.disks, e.stops = e.TempDir(), nil, nil
	for id, d := range disks {
		copyFolder(e, must(disk.OS(e.config(id).Dir)), d.Folder())
	}
}

func copyFolder(e *env, to, from disk.Folder) {
	for _, name := range must(from.Names()) {
		in, out := must(from.Open(name)), must(to.Create(name))
		must(io.Copy(io.NewOffsetWriter(out, 0), io.NewSectionReader(in, 0, must(in.Size()))))
		require.NoError(e, out.Sync())
		require.NoError(e, out.Close())
		require.NoError(e, in.Close())
	}
	for _, name := range must(from.Subs()) {
		copyFolder(e, must(to.Sub(name)), must(from.Sub(name)))
	}
	require.NoError(e, to.Sync())
}

// writeChanging demotes nodes 2 and 3 in one change. It copies the directories
// of the running nodes when the followers have stored so many entries of the
// change, and their acknowledgments are in flight.
func writeChanging(e *env, entries uint64) {
	write(e, func(s service) {
		leader := s.nodes[0]
		require.NoError(e, leader.Transfer(e.ctx(), 1))
		const latency = 10 * time.Millisecond
		e.network.Delay("node2", "node1", latency, latency)
		e.network.Delay("node3", "node1", latency, latency)
		settle()
		members, last := leader.Members(), must(leader.Status()).Last+entries
		members[1].Kind, members[2].Kind = replicated.Learner, replicated.Learner
		ctx, changed := e.ctx(), make(chan error, 1)
		go func() { changed <- leader.Change(ctx, members...) }()
		for slices.ContainsFunc(s.nodes, func(n *replicated.Node) bool { return must(n.Status()).Last < last }) {
			require.NoError(e, context.Cause(ctx))
			time.Sleep(latency / 10)
		}
		synctest.Wait()
		require.True(e, must(leader.Status()).Changing)
		require.Less(e, must(leader.Status()).Committed, last)
		e.saveDirectories()
		require.NoError(e, <-changed)
	})
}

// writeProof saves the release's spec of Paxos with a new certificate.
func writeProof(e *env) {
	for _, name := range []string{"Paxos.tla", "Proof.tla", "Proof.cfg"} {
		text := must(os.ReadFile(filepath.Join(os.Getenv("TENET_RELEASE_TREE"), "spec", "paxos", name)))
		require.NoError(e, os.WriteFile(filepath.Join(e.dir, name), text, 0o644))
	}
	result := must(smt.Prove(e.Context(), must(tla.Load(os.DirFS(e.dir), "Proof.cfg")), smt.Options{NoTest: true}))
	require.True(e, result.Proved)
	require.NoError(e, os.WriteFile(filepath.Join(e.dir, "Proof.cert"), []byte(result.Certificates()), 0o644))
	e.saveArchive("proof.zip", os.DirFS(e.dir))
}

// writePlans saves a short plan for each simulated system.
func writePlans(e *env) {
	for _, system := range simulatedSystems() {
		require.NoError(e, shortPlan(system).Save(filepath.Join(e.dir, system.Name+".json")))
	}
	e.saveArchive("plans.zip", os.DirFS(e.dir))
}

// shortPlan returns the first plan with a few faults, some of which wait
// for a mark.
func shortPlan(system *simSystem) simPlan {
	for seed := uint64(1); ; seed++ {
		p := system.Draw(seed)
		timed := len(slices.DeleteFunc(slices.Clone(p.Faults), func(f simFault) bool { return f.On != "" }))
		small := p.Duration < 10*time.Second && len(p.Faults) < 20
		if !small || timed < 5 || timed == len(p.Faults) {
			continue
		}
		// Not every fault applies to every system: gossip has no disk.
		if system.Run(p, nil).Injected() >= 3 {
			return p
		}
	}
}
