package pebblestore

import (
	"bytes"
	"io"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// Each view is read by a goroutine, while the index, the buffer and the sweeper
// move on.
func TestViewsAreReadDuringCommands(t *testing.T) {
	onBoth(t, func(s *subject) {
		var readers sync.WaitGroup
		defer readers.Wait()
		random := rand.New(rand.NewPCG(*seed, 0))
		s.must(kv.Grant{Lease: 1, TTL: kv.MaxTTL})
		for range 10 {
			s.age(random, "a/", 100)
			view, want := s.Snapshot(), image(s.T, s.State)
			readers.Go(func() {
				for range 5 {
					var got bytes.Buffer
					_, err := view.WriteTo(&got)
					assert.NoError(s, err) //nolint:testifylint // not on the goroutine of the test
					assert.Equal(s, want, got.Bytes())
				}
				assert.NoError(s, view.(io.Closer).Close())
			})
			s.must(kv.Compact{Revision: s.Revision()})
			s.settle(false)
		}
		require.NoError(s, s.Err())
	})
}
