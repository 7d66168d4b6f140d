package replicated_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/replicated"
)

// A local cluster creates itself again on an empty folder, while a client stays.
func TestClientOfAClusterThatStartedAgainWithoutData(t *testing.T) {
	inBubble(t, func(t *testing.T, s sums) {
		c := s.config(1, 1)
		n := s.start(c)
		old, err := replicated.Dial(t.Context(), []string{"host1:1"}, s.client())
		require.NoError(t, err)
		_, err = old.Do(t.Context(), "1")
		require.NoError(t, err)
		s.close(n)

		c.Folder = disktest.New(2).Folder()
		n = s.start(c)
		defer s.close(n)
		s.add(n, "100", "100")
		_, err = old.Do(t.Context(), "7")
		require.ErrorIs(t, err, replicated.ErrReplaced)
		s.add(n, "1", "101")
		require.NoError(t, old.Close())
	})
}
