package server_test

// TestWriteFixtures in internal/selftest/released compiles this file with the code of the
// releases since 15c13a1f2.

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestWriteSharedEntries saves a killed server whose log has entries with several
// writes, and the revision that each client was told.
func TestWriteSharedEntries(t *testing.T) {
	f := newFixture(t, thisRelease)
	lines := make([]string, 100)
	f.run(func() {
		before := must(f.server.Node().Status()).Last
		var clients sync.WaitGroup
		for i := range lines {
			clients.Go(func() {
				key := fmt.Sprintf("key%02d", i)
				lines[i] = fmt.Sprintln(key, must(f.conn.Put(f.ctx, key, key)).Header.Revision)
			})
		}
		clients.Wait()
		entries := must(f.server.Node().Status()).Last - before
		require.Less(t, entries, uint64(len(lines)), "some writes share an entry")
		f.saveDirectory("shared.zip")
	})
	f.save("shared.txt", strings.Join(lines, ""))
}
