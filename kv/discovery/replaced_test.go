package discovery_test

import (
	"bytes"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
)

// replacement is a remote follower and a registration, whose store was replaced
// at the same address.
type replacement struct {
	next       func() (map[string]int, error)
	registered *discovery.Registration
}

func replaceStore(t *testing.T, restore bool) replacement {
	ctx, network := within(t, time.Hour), transporttest.NewLocal(1)
	config := replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "one:7000"}, Logger: slog.New(slog.DiscardHandler),
		Folder: disktest.New(1).Folder(), Network: network.Host("one"),
	}
	old, err := replicated.Start(ctx, client.NewService(), config)
	require.NoError(t, err)
	conn, err := replicated.Dial(ctx, []string{"one:7000"}, replicated.ClientConfig{Network: network.Host("app")})
	require.NoError(t, err)
	remote := client.New(conn)
	for range 20 { // so that an empty store stays at lower revisions
		put(t, remote, "other", "1")
	}
	registered, err := discovery.Register(ctx, remote, "api/a", 1, 10*time.Second)
	require.NoError(t, err)
	put(t, remote, "api/b", "2")
	next := pull(t, discovery.Follow[int](ctx, remote, "api/"))
	_, err = next()
	require.NoError(t, err)
	put(t, remote, "api/b", "3") // so that the watch has begun
	_, err = next()
	require.NoError(t, err)

	var backup bytes.Buffer
	require.NoError(t, old.Backup(ctx, &backup))
	require.NoError(t, old.Close(ctx))
	config.Folder = disktest.New(2).Folder()
	if restore {
		require.NoError(t, replicated.Restore(config, &backup))
	}
	node, err := replicated.Start(ctx, client.NewService(), config)
	require.NoError(t, err)
	t.Cleanup(func() {
		require.NoError(t, conn.Close())
		_ = registered.Close(ctx) // it only stops, because the client is closed
		_ = node.Close(ctx)       // ctx has ended
	})
	time.Sleep(time.Minute)
	return replacement{next, registered}
}

func TestAnotherClusterEndsFollowersAndRegistrations(t *testing.T) {
	for _, isRestored := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			r := replaceStore(t, isRestored)
			_, err := r.next()
			require.ErrorIs(t, err, replicated.ErrReplaced)
			require.ErrorIs(t, err, replicated.ErrClosed, "which ends the sequence")
			require.ErrorIs(t, r.registered.Err(), replicated.ErrReplaced)
		})
	}
}
