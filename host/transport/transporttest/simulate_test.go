package transporttest_test

import (
	"errors"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sched"
)

func TestHowSimulatedConnectionsEnd(t *testing.T) {
	type outcome struct {
		read string
		err  error
	}
	var (
		rt        *sched.Scheduler
		n         *transporttest.Net
		near, far net.Conn
	)
	readAll := func() outcome {
		require.NoError(t, far.SetReadDeadline(rt.Now().Add(time.Hour)))
		b, err := io.ReadAll(far)
		return outcome{string(b), errors.Unwrap(err)}
	}
	closeAfter := func(unread string) func() outcome {
		return func() outcome {
			write(t, far, unread)
			write(t, near, "bye")
			require.NoError(t, near.Close())
			return readAll()
		}
	}
	reset := transporttest.ErrReset
	for _, c := range []struct {
		name string
		end  func() outcome
		want []outcome
	}{
		{"close", closeAfter(""), []outcome{{"bye", nil}}},
		{"close with unread data", closeAfter("unread"), []outcome{{"bye", nil}, {"bye", reset}, {"", reset}}},
		{"write before the close has arrived", func() outcome {
			require.NoError(t, near.Close())
			_, err := far.Write([]byte("x"))
			return outcome{"", errors.Unwrap(err)}
		}, []outcome{{"", nil}, {"", reset}}},
		{"reset", func() outcome {
			n.Reset("a", "b")
			return readAll()
		}, []outcome{{"", reset}, {"", os.ErrDeadlineExceeded}}},
	} {
		seen := map[outcome]bool{}
		for seed := range uint64(40) {
			require.NoError(t, sched.New(seed).Run(func(main *sched.Scheduler) {
				rt, n = main, transporttest.New(seed)
				n.Simulate(rt)
				near, far = pair(t, n)
				n.Delay("a", "b", time.Second, time.Second)
				seen[c.end()] = true
				rt.Sleep(time.Second)
				_, err := far.Write([]byte("x"))
				require.ErrorIs(t, err, reset, "%s: a later write fails", c.name)
			}))
		}
		require.ElementsMatch(t, c.want, slices.Collect(maps.Keys(seen)), c.name)
	}
}
