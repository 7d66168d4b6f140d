//go:build extended

package matrix

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/protocols"
)

// The directory of a specification may have subdirectories: spec/paxos/proof.
func TestEverySpecificationCanBeCopied(t *testing.T) {
	for _, p := range protocols.All() {
		s, dir := protocolSpecification(p, "", ""), t.TempDir()
		require.NoError(t, s.Lay("../..", nil, dir), p.Name)
		require.FileExists(t, filepath.Join(dir, append(s.Models, p.Specification.Liveness...)[0]+".cfg"))
	}
}
