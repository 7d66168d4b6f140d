package systems

import (
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/rsm"
)

// Replicated is package replicated on all logs, those of package recovery too.
var Replicated = ledger.System("replicated", checksums)

// Persistent is package replicated with an application whose state is in a
// database.
var Persistent = ledger.OnDisk("persistent", checksums)

var checksums = ledger.App{
	New:     func() rsm.StateMachine { return new(checksum) },
	Command: func(r *rand.Rand) string { return fmt.Sprint(r.IntN(1000)) },
}

// checksum is an application whose every result depends on all earlier commands.
type checksum struct{ sum uint32 }

func (c *checksum) Apply(_ uint64, command string) string {
	c.sum = crc32.Update(c.sum, crc32.IEEETable, []byte(command))
	return fmt.Sprint(c.sum)
}

func (c *checksum) Snapshot() io.WriterTo { return strings.NewReader(fmt.Sprint(c.sum)) }

func (c *checksum) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &c.sum)
	return err
}
