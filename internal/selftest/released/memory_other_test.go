//go:build extended && !linux

package released

import "testing"

// clusterDir returns a temporary directory for a cluster's data.
func clusterDir(t *testing.T) string { return t.TempDir() }
