package released

// The files of this directory write the fixtures. TestWriteFixtures compiles
// them with the code of a release. This one must use only the API of 20c9781.

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func each(t *testing.T, all []fixture, f func(*env)) {
	for _, fixture := range all {
		t.Run(fixture.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { f(newEnv(t, thisRelease, fixture)) })
		})
	}
}

// writeCommon writes the fixtures that all releases have.
func writeCommon(t *testing.T) {
	each(t, fixtures, func(e *env) {
		write(e, func(s service) {
			switch e.name {
			case "kv-raft":
				var backup bytes.Buffer
				require.NoError(e, s.nodes[0].Backup(e.ctx(), &backup))
				e.save("kv.backup", backup.String())
			case "cluster-raft":
				e.save("session.token", e.token+"\n")
			}
		})
		e.saveDirectories()
	})
	each(t, fixtures, (*env).saveTranscript)
	each(t, fixtures[:1], func(e *env) { e.save("backup.txt", e.openBackup()) })
}

func (e *env) save(name, content string) {
	require.NoError(e, os.WriteFile(e.path(name), []byte(content), 0o644))
}

func (e *env) saveTranscript() { e.save(e.name+".txt", e.open()) }

func (e *env) saveDirectories() { e.saveArchive(e.name+".zip", os.DirFS(e.dir)) }

func (e *env) saveArchive(name string, files fs.FS) {
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	require.NoError(e, w.AddFS(files))
	require.NoError(e, w.Close())
	e.save(name, archive.String())
}

// write fills the data directories, and calls last before the nodes stop.
// Random timeouts decide where a segment ends, so it may need several attempts.
func write(e *env, last func(service)) {
	token := e.token
	for range 20 {
		miss := tryWrite(e, last)
		if miss == "" {
			return
		}
		e.Log("starting again:", miss)
		e.dir = e.TempDir()
		e.token = token
		e.committed.Clear()
	}
	e.Fatal("no attempt has left the logs in the intended state")
}

// tryWrite returns how the logs differ from the intended state, or "" if it has
// called last.
func tryWrite(e *env, last func(service)) (miss string) {
	pad := func(s service) {
		for range 60 {
			s.pad()
		}
		settle()
	}
	segments := func() [][]string { return [][]string{e.segments(1), e.segments(2), e.segments(3)} }
	var written [][]string

	// Small limits cause snapshots and compactions of the write-ahead log.
	e.writing, e.snapshotBytes, e.segmentBytes = inSnapshot, 1, 1024
	e.run(func(s service) {
		pad(s)
		s.write(inSnapshot)
		settle()
		var ends []uint64
		for _, n := range s.nodes {
			ends = append(ends, must(n.Status()).Last)
		}
		written = segments()
		pad(s)
		for i, n := range s.nodes {
			require.GreaterOrEqual(e, must(n.Status()).Snapshot, ends[i], "a snapshot covers the writes")
		}
	})

	// With large limits, neither happens. The log is compacted only when it
	// moves to another segment, so the padding fills the last small one.
	e.writing, e.snapshotBytes, e.segmentBytes = inTail, 0, 256<<10
	e.run(func(s service) {
		pad(s)
		before := segments()
		for i, old := range written {
			// Node 3 of Paxos Commit has stopped, so its writes stay in the log.
			mustBeCovered := e.compacted && (e.name != "paxoscommit" || i != 2)
			if mustBeCovered && before[i][0] < old[len(old)-1] {
				miss = "no summary covers the first writes"
				return
			}
		}
		s.write(inTail)
		settle()
		if !slices.EqualFunc(before, segments(), slices.Equal) {
			miss = "a summary may cover the tail"
			return
		}
		for _, n := range s.nodes {
			if status := must(n.Status()); status.Last == status.Snapshot {
				miss = "a snapshot covers the tail"
				return
			}
		}
		last(s)
	})
	return miss
}
