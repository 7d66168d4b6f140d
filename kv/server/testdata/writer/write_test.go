package server_test

// TestWriteFixtures in internal/selftest/released compiles this file and released_test.go
// with the code of a release. They must use only the API of d16ed477.

import (
	"archive/zip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var thisRelease = os.Getenv("TENET_RELEASE")

func TestWrite(t *testing.T) {
	f := newFixture(t, thisRelease)
	f.run(func() {
		must(f.conn.UserAdd(f.ctx, "root", "root-password"))
		must(f.conn.UserGrantRole(f.ctx, "root", "root"))
		must(f.conn.AuthEnable(f.ctx))
		token := f.login("root")
		f.save("root.token", token)
		must(f.conn.Put(f.with(token), "shared", "compacted"))
		f.write("checkpoint", 1)
		must(f.conn.Compact(f.with(token), 3))
		f.compactLog()
	})
	var written string
	f.run(func() {
		f.write("tail", 2)
		f.saveDirectory("crashed.zip") // what a killed process leaves
		var backup strings.Builder
		require.NoError(t, f.server.Node().Backup(f.ctx, &backup))
		f.save("server.backup", backup.String())
		f.printContents()
		written = f.out.String()
	})
	f.saveDirectory("stopped.zip")
	for name, open := range releasedFixtures {
		transcript := open(newFixture(t, thisRelease))
		require.Contains(t, transcript, written, name)
		f.save(name+".txt", transcript)
	}
}

// compactLog waits until the database is durable for all writes so far.
func (f *fixture) compactLog() {
	node := f.server.Node()
	last := must(node.Status()).Last
	require.Eventually(f, func() bool {
		return node.Compact() == nil && must(node.Status()).Snapshot >= last
	}, time.Minute, 10*time.Millisecond)
}

func (f *fixture) save(name, content string) {
	require.NoError(f, os.WriteFile(f.path(name), []byte(content), 0o644))
}

func (f *fixture) saveDirectory(name string) {
	var archive strings.Builder
	w := zip.NewWriter(&archive)
	require.NoError(f, w.AddFS(os.DirFS(f.config.Node.Dir)))
	require.NoError(f, w.Close())
	f.save(name, archive.String())
}
