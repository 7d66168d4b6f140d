package replicated_test

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/replicated"
)

// token starts the only node, and returns Term.Index of its next term.
func (b *builds) token() (token uint64) {
	b.t.Helper()
	done := errors.New("done")
	err := b.start(1, new(jobQueue[firstJob])).Lead(b.ctx(), func(_ context.Context, term *replicated.Term) error {
		token = term.Index()
		return done
	})
	require.ErrorIs(b.t, err, done)
	return token
}

func TestATermIndexIsNotIssuedAgainAfterARestore(t *testing.T) {
	withBuilds(t, 1, func(t *testing.T, b *builds) {
		last := b.token()
		require.Less(t, last, uint64(10), "it is a log index until the first restore")
		var backup bytes.Buffer
		require.NoError(t, b.nodes[1].Backup(b.ctx(), &backup))

		requireHigher := func() {
			token := b.token()
			require.Greater(t, token, last)
			last = token
		}
		for range 3 {
			b.submit(1, 100) // which the backup lacks
			b.stop(1)
			requireHigher()
			b.stop(1)

			time.Sleep(time.Second) // virtual
			b.disks[1] = disktest.New(1)
			require.NoError(t, replicated.Restore(b.configOf(1), bytes.NewReader(backup.Bytes())))
			requireHigher()
		}
	})
}

func TestATermIndexIsNotIssuedAgainAfterARecovery(t *testing.T) {
	withBuilds(t, 3, func(t *testing.T, b *builds) {
		startAllWith[firstJob](b)
		b.submit(1, 1)
		b.stop(1)
		b.submit(2, 100) // which the survivor lacks
		lost := b.serves(2, 101).Applied
		b.stopAll()

		b.founded = replicated.Peers{1: buildsAddress(1)}
		require.NoError(t, replicated.Recover(b.configOf(1)))
		require.Greater(t, b.token(), lost)
	})
}
