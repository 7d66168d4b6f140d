//go:build extended

package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

// fingerprint returns the name, time and hash of everything in a directory.
func fingerprint(t *testing.T, dir string) (lines []string) {
	t.Helper()
	require.NoError(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		require.NoError(t, err)
		info, err := entry.Info()
		require.NoError(t, err)
		var content []byte
		if !entry.IsDir() {
			content, err = os.ReadFile(path)
		}
		lines = append(lines, fmt.Sprintf("%s %v %x", path, info.ModTime(), sha256.Sum256(content)))
		return err
	}))
	return lines
}

func logAsJSON(t *testing.T, args ...string) (log replicated.StoredLog) {
	t.Helper()
	out := do(t, append([]string{"node", "log", "--json"}, args...)...)
	require.NoError(t, json.Unmarshal([]byte(out), &log))
	return log
}

func requireLogFails(t *testing.T, message string, args ...string) {
	t.Helper()
	code, out, errs := tenet(t, "", append([]string{"node", "log"}, args...)...)
	require.Equal(t, exitUsage, code, errs)
	require.Contains(t, errs, message)
	require.Empty(t, out)
}

func TestNodeLogPrintsEachGroup(t *testing.T) {
	everyByte := make([]byte, 256)
	for i := range everyByte {
		everyByte[i] = byte(i)
	}
	hostile := string(everyByte) + "\u202e\u009b"

	for _, protocol := range []string{"raft", "multipaxos"} {
		t.Run(protocol, func(t *testing.T) {
			dir := t.TempDir()
			config := replicated.Config{ID: 1, Dir: dir, Peers: replicated.Peers{1: "127.0.0.1:0"}, SegmentBytes: 1 << 16}
			config.Log, _ = replicated.LogNamed(protocol)
			server, err := replicated.Open(config)
			require.NoError(t, err)
			for group, commands := range map[uint64][]string{1: {"5", "", "6"}, 7: {hostile}} {
				n, err := server.Start(t.Context(), group, &sum{})
				require.NoError(t, err)
				for _, command := range commands {
					_, err = n.Do(t.Context(), command)
					require.NoError(t, err)
				}
			}
			requireLogFails(t, "in use by another process: stop the node first", dir)
			require.NoError(t, server.Close())
			before := fingerprint(t, dir)

			log := logAsJSON(t, dir)
			require.Equal(t, protocol, log.Protocol)
			session := log.Last - 3
			out := do(t, "node", "log", dir, "--from", fmt.Sprint(session), "--to", fmt.Sprint(session+2))
			require.Regexp(t, fmt.Sprintf(`^group 1, log %s: entries 1 to %d; no snapshot\n`+
				`INDEX +TERM +COMMITTED +KIND +SESSION +SEQ +DATA\n`+
				`%[3]d +1 +\w+ +session +%[3]d +- +-\n`+
				`\d +1 +\w+ +command +%[3]d +1 +"5"\n`+
				`\d +1 +\w+ +command +%[3]d +2 +""\n$`, protocol, log.Last, session), out)
			// Only Multi-Paxos stores how far the log is committed.
			require.Equal(t, protocol == "multipaxos", log.Entries[session-1].Committed)
			require.Equal(t, protocol == "raft", strings.Contains(out, "unknown"))
			require.Equal(t, log, logAsJSON(t, dir, "--to", "1000"))

			out = do(t, "node", "log", dir, "--group", "7")
			require.Regexp(t, `^[ -~\n]+$`, out)
			printed, err := strconv.Unquote(regexp.MustCompile(`"\\x00.*"`).FindString(out))
			require.NoError(t, err)
			require.Equal(t, hostile, printed)
			entries := logAsJSON(t, dir, "--group", "7").Entries
			require.Equal(t, hostile, string(entries[len(entries)-1].Data))

			requireLogFails(t, "no log of group 2; its groups are [1 7]", dir, "--group", "2")
			requireLogFails(t, "--group is 0", dir, "--group", "0")
			requireLogFails(t, "--to is 0", dir, "--to", "0")
			requireLogFails(t, "from index 3 to 2 is reversed", dir, "--from", "3", "--to", "2")
			requireLogFails(t, "index 99 is after the end of the log", dir, "--from", "99")
			require.Equal(t, before, fingerprint(t, dir))
		})
	}
}

func TestNodeLogRefusesOtherDirectories(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	before := fingerprint(t, dir)
	requireLogFails(t, "not the data directory of a node", dir)
	requireLogFails(t, "not the data directory of a node", filepath.Join(dir, "missing"))
	requireLogFails(t, "it is a file", file)
	require.Equal(t, before, fingerprint(t, dir))

	other := unpackNode(t, filepath.Join(releasedData, "234cdcbd", "recovery-chain.zip"))
	requireLogFails(t, "cannot be read as a log of Raft or Multi-Paxos", other)
}

func TestNodeLogReportsCorruption(t *testing.T) {
	dir := t.TempDir()
	n, _ := startNode(t, dir)
	for _, command := range []string{"the first command", "1", "2"} {
		_, err := n.Do(t.Context(), command)
		require.NoError(t, err)
	}
	require.NoError(t, n.Close(t.Context()))
	segment := filepath.Join(dir, "log", "00000001.wal")
	content, err := os.ReadFile(segment)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(segment, bytes.ReplaceAll(content, []byte("first"), []byte("worst")), 0o600))

	before := fingerprint(t, dir)
	requireLogFails(t, "00000001.wal is corrupt at byte", dir)
	require.Equal(t, before, fingerprint(t, dir))
}

const releasedData = "../../internal/selftest/released/testdata"

// unpackNode returns the data directory of node 1 in an archive.
func unpackNode(t *testing.T, file string) string {
	archive, err := zip.OpenReader(file)
	require.NoError(t, err)
	node, err := fs.Sub(archive, "node1")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, node))
	require.NoError(t, archive.Close())
	return dir
}

// Inspect, which does write to the directory, is the reference.
func TestNodeLogReadsTheDirectoriesOfAllReleases(t *testing.T) {
	for _, name := range []string{"kv-raft", "kv-multipaxos", "changing-*", "on-disk-raft", "crashed", "segments-recycled"} {
		archives, err := filepath.Glob(filepath.Join(releasedData, "*", name+".zip"))
		require.NoError(t, err)
		require.NotEmpty(t, archives, name)
		for _, archive := range archives {
			t.Run(filepath.Base(filepath.Dir(archive))+"/"+filepath.Base(archive), func(t *testing.T) {
				dir := unpackNode(t, archive)
				require.NoError(t, os.RemoveAll(filepath.Join(dir, "LOCK"))) // a copy may lack it
				before := fingerprint(t, dir)
				log := logAsJSON(t, dir)
				require.Equal(t, before, fingerprint(t, dir))

				left, err := replicated.Inspect(replicated.Config{Dir: dir})
				require.NoError(t, err)
				require.Equal(t, left.Protocol, log.Protocol)
				require.Equal(t, left.Groups[0].Snapshot, log.Snapshot)
				require.Equal(t, left.Groups[0].Last, log.Last)
				require.Len(t, log.Entries, int(log.Last-log.First+1))
				require.Equal(t, left.Groups[0].LastTerm, log.Entries[len(log.Entries)-1].Term)
				for i, e := range log.Entries {
					require.Equal(t, log.First+uint64(i), e.Index)
					require.NotEqual(t, "malformed", e.Kind)
					require.True(t, e.Committed || e.Index > log.Snapshot)
				}
			})
		}
	}
}
