package detector

import (
	"flag"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector/gossip"
)

var loopback = flag.Int("loopback", 0, "number of members for TestLoopback")

// member is a running member of either library.
type member struct {
	addr  string
	known func() int
	kill  func() error
}

func startGossip(t *testing.T, name string, seeds []string) member {
	n, err := gossip.Start(gossip.Config{Name: name, Listen: "127.0.0.1:0", Seeds: seeds, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	return member{n.Self().Addr, func() int { return len(n.Members()) }, n.Close}
}

func startMemberlist(t *testing.T, name string, seeds []string) member {
	c := memberlist.DefaultLANConfig()
	c.Name, c.BindAddr, c.BindPort, c.LogOutput = name, "127.0.0.1", 0, io.Discard
	m, err := memberlist.Create(c)
	require.NoError(t, err)
	_, err = m.Join(seeds)
	require.NoError(t, err)
	return member{m.LocalNode().Address(), m.NumMembers, m.Shutdown}
}

// TestLoopback measures members with real sockets, in real time.
func TestLoopback(t *testing.T) {
	if *loopback <= kills {
		t.Skip("it takes half a minute: add -args -loopback 20")
	}
	fmt.Print("\n| members | detector | forming, s | KiB | goroutines | all know of a kill, s |\n|---|---|---|---|---|---|\n")
	measure(t, names["gossip"], startGossip)
	measure(t, names["memberlist"], startMemberlist)
}

const kills = 3

func measure(t *testing.T, name string, start func(*testing.T, string, []string) member) {
	var members []member
	agreement := func(since time.Time) float64 {
		require.Eventually(t, func() bool {
			return !slices.ContainsFunc(members, func(m member) bool { return m.known() != len(members) })
		}, 2*time.Minute, 10*time.Millisecond)
		return time.Since(since).Seconds()
	}
	bytesBefore, goroutinesBefore := usage()
	begun := time.Now()
	members = append(members, start(t, "0", nil))
	for i := 1; i < *loopback; i++ {
		members = append(members, start(t, strconv.Itoa(i), []string{members[0].addr}))
	}
	forming := agreement(begun)
	time.Sleep(2 * time.Second)
	bytes, goroutines := usage()
	var detection []float64
	for range kills {
		require.NoError(t, members[1].kill())
		members = slices.Delete(members, 1, 2)
		detection = append(detection, agreement(time.Now()))
	}
	for _, m := range members {
		require.NoError(t, m.kill())
	}
	slices.Sort(detection)
	size := float64(*loopback)
	fmt.Printf("| %d | %s | %.2f | %.0f | %.0f | %.1f |\n", *loopback, name, forming,
		(bytes-bytesBefore)/1024/size, (goroutines-goroutinesBefore)/size, detection[kills/2])
}

// usage returns the live heap and the stacks of the process, and its goroutines.
func usage() (bytes, goroutines float64) {
	runtime.GC()
	runtime.GC() // empties the pools
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc + m.StackInuse), float64(runtime.NumGoroutine())
}
