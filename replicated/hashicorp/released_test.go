package hashicorp_test

// This test opens what the releases wrote: see package internal/selftest/released of the
// root module. This file also runs at d16ed477, and must use only its API.

import (
	"archive/zip"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/hashicorp"
)

// The fixture is the only voter of an imported cluster. Its snapshot and its log
// tail each have a command and the name of a nonvoter.
func TestReleasedData(t *testing.T) {
	for _, release := range []string{"d16ed477", "81f45b62", "234cdcbd", "dd5ee4ed", "15c13a1f2"} {
		synctest.Test(t, func(t *testing.T) {
			want, err := os.ReadFile(filepath.Join("testdata", release, "server.txt"))
			require.NoError(t, err)
			archive, err := zip.OpenReader(filepath.Join("testdata", release, "server.zip"))
			require.NoError(t, err)
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, archive))
			require.NoError(t, archive.Close())

			var written string
			runFixture(t, dir, func(f fixture) {
				require.Contains(t, f.fsm.restored, "snapshot")
				require.NotContains(t, f.fsm.restored, "tail")
				require.Equal(t, string(want), f.state())
				index := f.AppliedIndex()
				f.write("new")
				require.Greater(t, f.CurrentTerm(), uint64(importedTerm))
				require.Contains(t, f.fsm.text, fmt.Sprintf("index %d term %d: new", index+1, f.CurrentTerm()))
				written = f.state()
			})
			runFixture(t, dir, func(f fixture) { require.Equal(t, written, f.state()) })
		})
	}
}

// importedTerm is the last term of the cluster on hashicorp/raft.
const importedTerm = 70

type fixture struct {
	*hashicorp.Raft
	t   *testing.T
	fsm *printer
}

func fixtureConfig(dir string) hashicorp.Config {
	return hashicorp.Config{LocalID: "voter", Servers: []raft.Server{{ID: "voter", Address: "voter:7000"}}, Node: replicated.Config{
		Dir: dir, Network: transporttest.NewLocal(1).Host("voter"), SegmentBytes: 64 << 10, Logger: slog.New(slog.DiscardHandler),
	}}
}

// runFixture calls do while the server leads.
func runFixture(t *testing.T, dir string, do func(fixture)) {
	fsm := &printer{}
	r, err := hashicorp.NewRaft(fixtureConfig(dir), fsm)
	require.NoError(t, err)
	defer func() { require.NoError(t, r.Shutdown().Error()) }()
	time.Sleep(10 * time.Second) // virtual
	require.NoError(t, r.Barrier(time.Minute).Error())
	do(fixture{r, t, fsm})
}

func (f fixture) write(phase string) {
	require.NoError(f.t, f.AddNonvoter(raft.ServerID(phase), raft.ServerAddress(phase+":7000"), 0, time.Minute).Error())
	require.NoError(f.t, f.ApplyLog(raft.Log{Data: []byte(phase), Extensions: []byte{0, 0xff}}, time.Minute).Error())
}

func (f fixture) state() string {
	configuration := f.GetConfiguration()
	require.NoError(f.t, configuration.Error())
	return fmt.Sprintf("%sapplied %d\nservers %v\n", f.fsm.text, f.AppliedIndex(), configuration.Configuration().Servers)
}

// printer is an FSM whose state is a line for each log. A copy is its snapshot.
type printer struct{ text, restored string }

func (p *printer) Apply(log *raft.Log) any {
	p.text += fmt.Sprintf("index %d term %d: %s, extensions %q, at %v\n", log.Index, log.Term, log.Data, log.Extensions, log.AppendedAt.UTC())
	return nil
}

func (p *printer) Snapshot() (raft.FSMSnapshot, error) { return &printer{text: p.text}, nil }

func (p *printer) Restore(in io.ReadCloser) error {
	text, err := io.ReadAll(in)
	p.text, p.restored = string(text), string(text)
	return err
}

func (p *printer) Persist(sink raft.SnapshotSink) error {
	_, err := io.WriteString(sink, p.text)
	return err
}

func (*printer) Release() {}
