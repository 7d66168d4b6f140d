package tenet_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/selftest/release7"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// rejectsCleanly reports whether a node has kv.Rules.CleanRejections. With that, a full store
// refuses a write that also reads the history which it would have to compact.
func rejectsCleanly(t *testing.T, n *replicated.Node) bool {
	do := func(c kv.Command) kv.Answer {
		result, err := n.Do(background, c.Encode())
		require.NoError(t, err)
		answer, err := kv.DecodeAnswer(result)
		require.NoError(t, err)
		return answer
	}
	do(kv.Command{Do: kv.Resize{Limits: kv.Limits{Total: 10_000, History: 10_000}}})
	write := kv.Put("a", strings.Repeat("x", 1000))
	revision := do(kv.Command{Do: &kv.Txn{Then: []kv.Op{write}}}).Revision
	for range 20 {
		read := kv.Op{Kind: kv.KindGet, Span: kv.Span{Key: "a"}, Revision: revision}
		answer := do(kv.Command{Do: &kv.Txn{Then: []kv.Op{write, read}}})
		if answer.Outcome == kv.Full {
			return true
		}
		revision = answer.Revision
	}
	return false
}

func TestANewStoreHasTodaysRules(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := simulated(1, 1, disktest.New(1), transporttest.NewLocal(1))
		for range 2 { // the second start replays the log, and stops if a result differs
			store, err := tenet.StartKV(background, config)
			require.NoError(t, err)
			require.True(t, rejectsCleanly(t, store.Node()))
			require.NoError(t, store.Shutdown(background))
		}
	})
}

func TestANewBareServiceHasTodaysRules(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := replicated.Start(background, client.NewService(), simulated(1, 1, disktest.New(1), transporttest.NewLocal(1)))
		require.NoError(t, err)
		require.True(t, rejectsCleanly(t, n))
		require.NoError(t, n.Close(background))
	})
}

func TestAStoreGetsTodaysRulesWithTheirVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := simulated(1, 1, disktest.New(1), transporttest.NewLocal(1))
		// A wrapper does not inherit the version, and so stands for an earlier release.
		n, err := replicated.Start(background, struct{ *client.Service }{client.NewService()}, config)
		require.NoError(t, err)
		require.False(t, rejectsCleanly(t, n))
		require.NoError(t, n.Close(background))

		release7.Backdate(t, config.Folder)

		config.AutoActivate = true
		n, err = replicated.Start(background, client.NewService(), config)
		require.NoError(t, err)
		time.Sleep(time.Minute) // virtual
		require.False(t, rejectsCleanly(t, n), "it keeps the way back")
		require.NoError(t, n.Finalize(background))
		time.Sleep(time.Minute)
		require.True(t, rejectsCleanly(t, n))
		require.NoError(t, n.Close(background))

		n, err = replicated.Start(background, client.NewService(), config)
		require.NoError(t, err)
		require.True(t, rejectsCleanly(t, n), "each command is replayed under its own rules")
		require.NoError(t, n.Close(background))
	})
}
