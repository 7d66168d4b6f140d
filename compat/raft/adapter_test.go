package raft_test

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// printer is the FSM of the adapter's fixtures. Its state is a line for each log.
type printer struct{ text string }

func (p *printer) Apply(log *raft.Log) any {
	p.text += fmt.Sprintf("index %d term %d: %s, extensions %q, at %v\n", log.Index, log.Term, log.Data, log.Extensions, log.AppendedAt.UTC())
	return nil
}

func (p *printer) Snapshot() (raft.FSMSnapshot, error) { return frozen(p.text), nil }

func (p *printer) Restore(in io.ReadCloser) error {
	text, err := io.ReadAll(in)
	p.text = string(text)
	return err
}

// contentOf returns all files below a directory.
func contentOf(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	require.NoError(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		files[path] = string(data)
		return err
	}))
	return files
}

// export fills the stores of a server.
func (s *server) export(from []raft.AdapterServer, servers ...raft.Server) (raft.Configuration, error) {
	_, transport := raft.NewInmemTransport(s.Address)
	return raft.ExportAdapter(from, servers, s.store, s.store, s.snapshots, transport)
}

// Each fixture is the only voter of a cluster. Its snapshot and its log each have a command and
// another member. The text beside it is what that release has read from it.
func TestExportOfTheAdaptersReleases(t *testing.T) {
	for _, fixture := range []string{
		"d16ed477/server", "81f45b62/server", "234cdcbd/server", "dd5ee4ed/server", "15c13a1f2/server", "dd5ee4ed/store", "15c13a1f2/store",
	} {
		t.Run(fixture, func(t *testing.T) {
			path := filepath.Join("testdata", "adapter", fixture)
			want, err := os.ReadFile(path + ".txt")
			require.NoError(t, err)
			archive, err := zip.OpenReader(path + ".zip")
			require.NoError(t, err)
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, archive))
			require.NoError(t, archive.Close())

			from := raft.AdapterServer{Node: replicated.Config{Dir: dir}}
			if strings.HasSuffix(fixture, "store") {
				from.Node.Dir = filepath.Join(dir, "node")
				from.Snapshots, err = raft.NewFileSnapshotStore(filepath.Join(dir, "store"), 1, io.Discard)
				require.NoError(t, err)
			}
			before := contentOf(t, dir)

			run(t, func(c *cluster) {
				s := c.plan("voter")
				members, err := s.export([]raft.AdapterServer{from}, raft.Server{ID: "voter", Address: "voter:7000"})
				require.NoError(c, err)
				require.Equal(c, before, contentOf(t, dir))
				last, err := s.store.LastIndex()
				require.NoError(c, err)

				fsm := new(printer)
				c.startWith(s, fsm)
				c.must(c.settle().Barrier(0))
				require.Equal(c, string(want), fmt.Sprintf("%sapplied %d\nservers %v\n", fsm.text, last-1, members.Servers))
				require.Equal(c, members, s.GetConfiguration().Configuration())
			})
		})
	}
}

// adapterApp stands for the adapter in a cluster of several servers, of which there is no fixture.
type adapterApp struct{ words []string }

func (*adapterApp) ApplicationName() string { return "hashicorp" }

// adapterEntry returns an entry of the adapter with one item: 1 is a command, and 2 a name.
func adapterEntry(kind byte, text string) string {
	b := append([]byte{0xc1}, make([]byte, 3*8)...)
	b = binary.BigEndian.AppendUint32(append(b, kind), uint32(len(text)))
	return string(binary.BigEndian.AppendUint32(b, 0)) + text
}

func (a *adapterApp) Apply(_ uint64, entry string) string {
	if start := len(adapterEntry(1, "")); entry[start-9] == 1 {
		a.words = append(a.words, entry[start:])
	}
	return ""
}

func (a *adapterApp) Snapshot() io.WriterTo {
	header := fmt.Sprintf(`{"hashicorp":1,"index":%d,"term":1,"names":{"1":"1","2":"2","3":"3"}}`, len(a.words))
	return strings.NewReader(header + "\n" + strings.Join(a.words, " "))
}

func (*adapterApp) Restore(io.Reader) error { return errInjected }

// writeAdapterCluster returns three stopped servers and a backup. Only the first two have "c".
func writeAdapterCluster(t *testing.T, compacts bool) (servers []raft.AdapterServer, backup []byte) {
	network := transporttest.NewLocal(1)
	peers := replicated.Peers{1: "1:1", 2: "2:1", 3: "3:1"}
	var nodes []*replicated.Node
	for id := range machine.NodeID(3) {
		c := replicated.Config{
			ID: id + 1, Peers: peers, Folder: disktest.New(1).Folder(), Network: network.Host(fmt.Sprint(uint32(id + 1))),
			SegmentBytes: 1 << 16, Logger: slog.New(slog.DiscardHandler),
		}
		n, err := replicated.Start(t.Context(), new(adapterApp), c)
		require.NoError(t, err)
		nodes = append(nodes, n)
		servers = append(servers, raft.AdapterServer{Node: replicated.Config{Folder: c.Folder}})
	}
	do := func(kind byte, texts ...string) {
		for _, text := range texts {
			_, err := nodes[0].Do(t.Context(), adapterEntry(kind, text))
			require.NoError(t, err)
		}
		pass(time.Second)
	}
	do(2, "1", "2", "3")
	do(1, "a")
	for _, n := range nodes {
		if compacts {
			require.NoError(t, n.Compact())
		}
	}
	do(1, "b")
	var file bytes.Buffer
	require.NoError(t, nodes[0].Backup(t.Context(), &file))
	require.NoError(t, nodes[2].Close(t.Context()))
	do(1, "c")
	require.NoError(t, nodes[1].Close(t.Context()))
	require.NoError(t, nodes[0].Close(t.Context()))
	return servers, file.Bytes()
}

// requireArrival starts the three servers, and checks that the cluster goes on.
func (c *cluster) requireArrival(words string) {
	c.Helper()
	c.start(c.servers...)
	leader := c.settle()
	c.write(leader, "new")
	c.join(leader, "4")
	c.restart(c.servers[0])
	c.requireState(c.servers, words+" new")
	c.requireVoters(c.servers...)
}

func TestExportOfAMajority(t *testing.T) {
	for name, compacts := range map[string]bool{"with a snapshot": true, "without one": false} {
		t.Run(name, func(t *testing.T) {
			run(t, func(c *cluster) {
				old, _ := writeAdapterCluster(c.testingT.(*testing.T), compacts)
				for _, id := range []string{"1", "2", "3"} {
					s := c.plan(id)
					_, err := s.export(old[2:])
					require.ErrorContains(c, err, "those of 1 of the 3 voters, expected a majority")
					_, err = s.export([]raft.AdapterServer{old[2], old[2]})
					require.ErrorContains(c, err, "expected a majority")

					_, err = s.export([]raft.AdapterServer{old[2], old[1]})
					require.NoError(c, err)
					_, err = s.export(old)
					require.ErrorContains(c, err, "expected empty ones")
				}
				c.requireArrival("a b c")
			})
		})
	}
}

func TestExportOfABackup(t *testing.T) {
	run(t, func(c *cluster) {
		_, backup := writeAdapterCluster(c.testingT.(*testing.T), false)
		members := configurationOf(c.plan("1"), c.plan("2"), c.plan("3"))
		_, transport := raft.NewInmemTransport("")
		export := func(s *server, file []byte) error {
			return raft.ExportAdapterBackup(bytes.NewReader(file), members, s.store, s.store, s.snapshots, transport)
		}
		for _, s := range c.servers {
			for cut := 1; cut < 40; cut++ {
				require.ErrorIs(c, export(s, backup[:len(backup)-cut]), replicated.ErrBackup)
			}
			require.NoError(c, export(s, backup), "a part of a backup has left nothing")
		}
		c.requireArrival("a b")
	})
}
