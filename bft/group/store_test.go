package group

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
)

// A pin keeps the certified snapshot open while newer ones replace it. Windows
// does not allow that by itself, so .ci/emulate runs this test too.
func TestAPinnedSnapshotCanBeReplaced(t *testing.T) {
	s, err := openStore(&Config{Dir: t.TempDir()})
	require.NoError(t, err)
	var pins []*pin
	for i, content := range []string{"first", "second", "third"} {
		f, err := s.create(t.Context(), "taken")
		require.NoError(t, err)
		_, err = io.WriteString(f, content)
		require.NoError(t, err)
		snapshot := f.describe(bft.Checkpoint{Height: uint64(i + 1)})
		err = s.publish(f, format.Certificate{Snapshot: snapshot})
		f.close()
		require.NoError(t, err)

		certificate, file, err := s.load()
		p := &pin{Snapshot: certificate.Snapshot, file: file}
		t.Cleanup(p.close)
		require.NoError(t, err)
		require.Equal(t, snapshot, p.Snapshot)
		pins = append(pins, p)
	}
	for _, p := range pins {
		require.NoError(t, verifyContent(p.file, p.Snapshot))
	}
}
