package replay

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
)

func TestOnlyWhatPrecedesTheUpgradeMayBeOfRelease6(t *testing.T) {
	for name, test := range map[string]struct {
		earlier []uint64
		until   uint64
	}{
		"a new file":        {},
		"only exact hashes": {earlier: []uint64{hashOf(1), hashOf(2)}, until: 2},
		"a loose hash":      {earlier: []uint64{hashOf(1), looseHashOf(2), hashOf(3)}, until: 1},
	} {
		t.Run(name, func(t *testing.T) {
			d := disktest.New(1)
			if test.earlier != nil {
				old := openOn(t, d, JournalConfig{})
				require.True(t, old.extend(1, test.earlier))
				require.NoError(t, old.file.append(nil)) // which creates the file
				old.file.size = 0                        // the frames overwrite the stamp, as earlier releases have none
				old.write()
			}

			// Each start adds an exact hash, by an append or by replacing the file.
			for _, replace := range []bool{false, true, false, false} {
				j := openOn(t, d, JournalConfig{})
				require.True(t, j.mayBeOfRelease6(test.until))
				require.False(t, j.mayBeOfRelease6(test.until+1))

				next := j.Last() + 1
				j.add(next, hashOf(next))
				j.outdated = replace
				j.sync()
			}
			require.EqualValues(t, len(test.earlier)+4, openOn(t, d, JournalConfig{}).Last())
		})
	}
}

// Release 7 adds the hash of any frame to its record, at the index after the frame's.
func TestRelease7IgnoresTheStamp(t *testing.T) {
	stamp := (&file{exactUntil: hashOf(1)}).stamp()
	var r record
	require.False(t, r.add(binary.BigEndian.Uint64(stamp)+1, binary.BigEndian.Uint64(stamp[headerSize:])))
	require.Zero(t, r)
}
