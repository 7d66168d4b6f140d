package server_test

// TestWriteFixtures in internal/selftest/released compiles this file with the code of the
// releases since 81f45b62.

import "testing"

func TestWriteBlobFiles(t *testing.T) {
	f := newFixture(t, thisRelease)
	f.run(func() {
		for write, key := range largeWrites {
			must(f.conn.Put(f.ctx, key, largeValue(write)))
		}
		f.compactLog()
	})
	f.requireValuesInBlobFiles()
	f.saveDirectory("blobs.zip")
}
