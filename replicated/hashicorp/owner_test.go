package hashicorp_test

import (
	"fmt"
	"hash/crc32"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
)

// Release 6 stores a hash of the quoted name of the cluster with each snapshot. How
// it quotes a character depends on the version of Unicode that its Go knows.
func TestAStoreOpensWhicheverGoHasWrittenIt(t *testing.T) {
	const (
		recent = "\u2ffc\U0001fae9" // of Unicode 15.1 and 16
		name   = "zürich '\"\\\t\ue000 " + recent
		// Each version of Go quotes the start of the name in this way.
		start   = `"zürich '\"\\\t\ue000 `
		byGo126 = start + `\u2ffc\U0001fae9"`
		byGo127 = start + recent + `"`
	)
	for _, test := range []struct {
		writer string
		quoted string
		opens  bool
	}{
		{"Go 1.26", byGo126, true},
		{"Go 1.27", byGo127, true},
		{"another cluster", start + `\u2ffc\U0001faea"`, false},
	} {
		t.Run(test.writer, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := planDiarist(t, transporttest.NewLocal(1), "a")
				a.config.Node.Cluster = name
				a.start().found()
				a.write(2)
				require.NoError(t, a.Snapshot().Error())
				status, err := a.Node().Status()
				require.NoError(t, err)
				founder := uint64(status.ID)
				a.stop()
				require.Equal(t, releasedHash(byGo126, founder), storedHash(a), "a new store must not depend on Go")

				hash := releasedHash(test.quoted, founder)
				directory := uint32(a.store.meta.ConfigurationIndex)
				a.store.meta.ConfigurationIndex = uint64(hash)<<32 | uint64(directory)
				if !test.opens {
					require.ErrorContains(t, a.tryStart(), "is of another cluster")
					return
				}
				a.restart()
				a.write(1)
				require.NoError(t, a.Snapshot().Error())
				a.restart()
				require.Equal(t, a.written, a.fsm.all())
				require.Equal(t, hash, storedHash(a), "a rollback needs the same hash")
			})
		})
	}
}

// releasedHash is what release 6 stores for a cluster with one founder and no origin.
func releasedHash(quotedName string, founder uint64) uint32 {
	text := fmt.Appendf(nil, `%s "" [%d]`, quotedName, founder)
	return 1<<30 + crc32.ChecksumIEEE(text)%(1<<30)
}

// storedHash returns the hash of the cluster in the latest snapshot of d's store.
func storedHash(d *diarist) uint32 { return uint32(d.store.meta.ConfigurationIndex >> 32) }
