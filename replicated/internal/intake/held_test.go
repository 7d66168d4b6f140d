package intake

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

func TestHeldCommandsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 1 << 20
		var h held
		entry := proposal.Encode(rsm.Command{Session: 1, Seq: 1, Data: strings.Repeat("x", size)})
		for range maxHeldBytes / size {
			require.NotEmpty(t, h.hold(nil, entry))
		}
		require.Empty(t, h.hold(nil, entry))
		time.Sleep(maxHeldTime)
		synctest.Wait()
		require.Empty(t, h.data)
		require.NotEmpty(t, h.hold(nil, entry))
	})
}
