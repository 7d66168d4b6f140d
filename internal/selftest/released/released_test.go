//go:build extended

package released

import (
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/protocols"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/twopc"
)

// Each line of a file of records has the record in words and its bytes. The
// last one has the storage that they add up to.
func TestRecords(t *testing.T) {
	consensus, err := raft.New(raft.Config{Voters: []machine.NodeID{1, 2, 3}})
	require.NoError(t, err)
	commit, err := twopc.New(twopc.Config{Coordinators: []machine.NodeID{0, 9}, Participants: []machine.NodeID{1, 2, 300}})
	require.NoError(t, err)
	for _, c := range []struct {
		file    string
		codec   machine.Codec
		storage machine.Durable
	}{
		{"raft-records.txt", raft.Codec{}, consensus.Empty(1)},
		{"twopc-coordinator-records.txt", twopc.Codec{}, commit.Empty(0)},
		{"twopc-participant-records.txt", twopc.Codec{}, commit.Empty(300)},
	} {
		text, err := os.ReadFile(filepath.Join("testdata", c.file))
		require.NoError(t, err)
		lines := strings.Split(strings.TrimSpace(string(text)), "\n")
		for i, line := range lines {
			words, digits, _ := strings.Cut(line, "\t")
			bytes, err := hex.DecodeString(digits)
			require.NoError(t, err)
			if i == len(lines)-1 {
				require.Equal(t, bytes, c.storage.AppendTo(nil), "%s: the storage", c.file)
				continue
			}
			r, err := c.codec.DecodeRecord(bytes)
			require.NoError(t, err, "%s: %s", c.file, words)
			require.Equal(t, words, fmt.Sprint(r))
			require.Equal(t, bytes, r.AppendTo(nil), "%s: %s is written in other bytes", c.file, words)
			require.NoError(t, c.storage.Add(r))
		}
	}
}

type sum struct{ n int }

func (s *sum) Apply(uint64, string) string { return "" }
func (s *sum) Snapshot() io.WriterTo       { return strings.NewReader(strconv.Itoa(s.n)) }

func (s *sum) Restore(in io.Reader) error {
	text, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	s.n, err = strconv.Atoi(string(text))
	return err
}

// A snapshot has the application's state, the sessions and their results.
func TestSnapshot(t *testing.T) {
	file, err := os.Open("testdata/rsm-snapshot.bin")
	require.NoError(t, err)
	defer func() { _ = file.Close() }()
	app := &sum{}
	r, err := rsm.NewReplica(app, rsm.DefaultLimits)
	require.NoError(t, err)
	require.NoError(t, r.Restore(file))
	require.Equal(t, 25, app.n)
	require.EqualValues(t, 8, r.Applied())
	require.Equal(t, "904e800280dddb01c03e030164000003ac02000002c03e0203030231350402323005023235", hex.EncodeToString(r.Sessions().AppendTo(nil)))

	// The client that wrote it asks again, and its command does not take effect
	// twice.
	again := r.Apply(9, string(rsm.Command{Session: 2, Seq: 5, Acknowledged: 2, Now: 9000, Data: "5"}.AppendTo(nil)))
	require.Equal(t, rsm.Applied, again.Kind)
	require.True(t, again.Cached)
	require.Equal(t, "25", again.Result)
}

// Kept schedules replay, as far as the protocol still does the same.
func TestSchedules(t *testing.T) {
	files, err := filepath.Glob("testdata/*.schedule")
	require.NoError(t, err)
	require.Len(t, files, 2)
	for _, file := range files {
		s, err := schedule.ReadFile(file)
		require.NoError(t, err)
		system, err := evidence.Named(protocols.All(), s.Value(schedule.SystemKey))
		require.NoError(t, err)
		r, err := schedule.Replay(system, s, schedule.Strict, nil)
		require.NoError(t, err, file)
		require.Nil(t, r.Violation)
		require.Len(t, r.Run.Transitions, len(s.Entries))
	}
}
