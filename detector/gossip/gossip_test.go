package gossip

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"log/slog"
	"math/rand/v2"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated/monitor"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var oldKey, newKey = bytes.Repeat([]byte{1}, 16), bytes.Repeat([]byte{2}, 32)

func start(t *testing.T, c Config) *Node {
	c.Logger = slog.New(slog.DiscardHandler)
	n, err := Start(c)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, n.Close()) })
	return n
}

// virtual runs a test in virtual time. on starts a member on a host, with the seed
// a:1, and lets it settle.
func virtual(t *testing.T, test func(t *testing.T, on func(host string, c Config) *Node)) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.New(1)
		test(t, func(host string, c Config) *Node {
			socket, err := network.Host(host).ListenDatagrams(":1")
			require.NoError(t, err)
			c.Socket, c.Seeds = socket, []string{"a:1"}
			defer time.Sleep(5 * time.Second)
			return start(t, c)
		})
	})
}

// expecter returns a function that checks the next element.
func expecter[T any](t *testing.T, of func(context.Context) iter.Seq[T]) func(T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	next, stop := iter.Pull(of(ctx))
	t.Cleanup(func() { cancel(); stop() })
	return func(want T) {
		t.Helper()
		got, _ := next()
		require.Equal(t, want, got)
	}
}

// Only its closed port can end a suspicion of 1,000 intervals within the timeout.
func TestOverUDP(t *testing.T) {
	c := Config{Name: "a", Listen: "127.0.0.1:0", Interval: 200 * time.Millisecond, Suspicion: 1000, Keys: [][]byte{oldKey}}
	a := start(t, c)
	c.Name, c.Seeds = "b", []string{a.Self().Addr}
	b := start(t, c)
	expect := expecter(t, a.Events)
	expect(Event{Joined, a.Self()})
	expect(Event{Joined, b.Self()})
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	require.False(t, a.config.Socket.Refuses(ctx, b.Self().Addr))
	require.NoError(t, b.Close())
	expect(Event{Failed, b.Self()})
}

func TestEventsAndMessages(t *testing.T) {
	virtual(t, func(t *testing.T, on func(string, Config) *Node) {
		a, b := on("a", Config{Meta: "first"}), on("b", Config{})
		event, message := expecter(t, b.Events), expecter(t, b.Messages)
		event(Event{Joined, Member{"a:1", "a:1", "first"}})
		event(Event{Joined, b.Self()})
		require.NoError(t, a.SetMeta("second"))
		event(Event{Updated, Member{"a:1", "a:1", "second"}})
		require.NoError(t, a.Broadcast([]byte("bye")))
		require.NoError(t, a.Shutdown(t.Context()))
		message(Message{"a:1", []byte("bye")})
		event(Event{Left, a.Self()})
		require.ErrorIs(t, a.Broadcast(nil), ErrClosed)
		require.ErrorIs(t, a.Ready(t.Context()), ErrClosed)
		require.False(t, a.Health(t.Context()).Ready)
	})
}

func metricsOf(t *testing.T, n *Node) map[string]int {
	values := map[string]int{}
	monitor.Collect(t.Context(), monitor.Of(n), func(f monitor.Figure, _ string, v float64) {
		values[strings.TrimPrefix(f.Name, metricPrefix)] = int(v)
	})
	return values
}

func TestMetrics(t *testing.T) {
	virtual(t, func(t *testing.T, on func(string, Config) *Node) {
		a, b := on("a", Config{}), on("b", Config{})
		require.Subset(t, metricsOf(t, a), map[string]int{"members": 2, "failures": 0, "datagrams.unreadable": 0, "tenet.node.problems": 0})
		require.NoError(t, b.Close())
		on("c", Config{Cluster: "other"})
		values := metricsOf(t, a)
		require.Subset(t, values, map[string]int{"members": 1, "suspects": 0, "failures": 1})
		for _, name := range []string{"sent", "received", "datagrams.sent", "datagrams.received", "datagrams.unreadable", "tenet.node.problems"} {
			require.Positive(t, values[name], name)
		}
		require.Equal(t, map[string]int{"tenet.node.running": 0}, metricsOf(t, b))
	})
}

func TestAWrongAdvertiseIsNamed(t *testing.T) {
	virtual(t, func(t *testing.T, on func(string, Config) *Node) {
		on("a", Config{})
		b := on("b", Config{Advertise: "nowhere:1"})
		for range 60 {
			require.Contains(t, fmt.Sprint(b.Health(t.Context()).Problems), "Advertise")
			time.Sleep(time.Second)
		}
	})
}

func TestQueuesAreBounded(t *testing.T) {
	virtual(t, func(t *testing.T, on func(string, Config) *Node) {
		a, b := on("a", Config{}), on("b", Config{})
		b.Messages(t.Context())
		refused := 0
		for range 2 * maxUnread {
			if err := a.Broadcast(nil); err != nil {
				require.ErrorIs(t, err, ErrBusy)
				refused++
				time.Sleep(time.Second)
			}
		}
		require.Positive(t, refused)
		require.Equal(t, refused, metricsOf(t, a)["broadcasts.rejected"])
		require.Positive(t, metricsOf(t, b)["broadcasts.dropped"])
		require.Contains(t, fmt.Sprint(b.Health(t.Context()).Problems), "too slowly")
		require.NoError(t, b.Close())
		require.Len(t, b.inbox, maxUnread)
	})
}

func TestMergedEventsAddUp(t *testing.T) {
	apply := func(view map[string]Member, e Event) {
		_, known := view[e.Name]
		require.Equal(t, e.Change != Joined, known)
		if view[e.Name] = e.Member; e.Change >= Left {
			delete(view, e.Name)
		}
	}
	var q eventQueue
	random, actual, read := rand.New(rand.NewPCG(1, 1)), map[string]Member{}, map[string]Member{}
	for range 5 {
		for i := range 2*maxUnread + 50 {
			e := Event{Joined, Member{Name: fmt.Sprint(random.IntN(300)), Meta: fmt.Sprint(i)}}
			if _, known := actual[e.Name]; known {
				e.Change = Updated + Change(random.IntN(3))
			}
			apply(actual, e)
			q.add(e)
		}
		require.LessOrEqual(t, len(q.events), maxUnread+2*300)
		for ; len(q.events) > 0; q.events = q.events[1:] {
			apply(read, q.events[0])
		}
		require.Equal(t, actual, read)
	}
}

func TestKeysRotate(t *testing.T) {
	virtual(t, func(t *testing.T, on func(string, Config) *Node) {
		old := Config{Keys: [][]byte{oldKey}}
		nodes := []*Node{on("a", old), on("b", old)}
		for _, keys := range [][][]byte{{oldKey, newKey}, {newKey, oldKey}, {newKey}} {
			for _, n := range nodes {
				require.NoError(t, n.SetKeys(keys...))
				time.Sleep(10 * time.Second)
				require.Len(t, n.Members(), 2)
			}
		}
		require.Len(t, on("c", old).Members(), 1)
		require.Len(t, on("d", Config{Keys: [][]byte{newKey}}).Members(), 3)
		require.ErrorContains(t, nodes[0].SetKeys(), "on or off")
	})
}

func TestOtherClustersStayApart(t *testing.T) {
	keys := [][]byte{oldKey}
	for problem, configs := range map[string][2]Config{
		"wrong checksum":   {{}, {Cluster: "other"}},
		"not encrypted":    {{Keys: keys}, {}},
		"no key decrypts":  {{}, {Keys: keys}},
		"Keys and Cluster": {{Keys: keys}, {Keys: keys, Cluster: "other"}},
	} {
		virtual(t, func(t *testing.T, on func(string, Config) *Node) {
			a, b := on("a", configs[0]), on("b", configs[1])
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			defer cancel()
			require.ErrorContains(t, b.Ready(ctx), "the seed a:1 has another cluster label, key")
			require.Contains(t, fmt.Sprint(a.Health(ctx).Problems), problem)
			require.Len(t, a.Members(), 1)
		})
	}
}

func TestASeedResolvesLate(t *testing.T) {
	virtual(t, func(t *testing.T, on func(string, Config) *Node) {
		b := on("b", Config{})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		require.ErrorContains(t, b.Ready(ctx), "cannot resolve the seed a:1")
		on("a", Config{})
		require.NoError(t, b.Ready(ctx))
	})
}

func TestANameIsTaken(t *testing.T) {
	virtual(t, func(t *testing.T, on func(string, Config) *Node) {
		a, b := on("a", Config{Name: "twin"}), on("b", Config{Name: "twin"})
		require.ErrorIs(t, b.Err(), ErrNameTaken)
		require.NoError(t, a.Err())
	})
}

func TestBadInput(t *testing.T) {
	long := strings.Repeat("x", 1025)
	_, err := Start(Config{Name: long, Meta: long, Advertise: "0.0.0.0:1", Seeds: []string{"portless"}, Keys: [][]byte{{1}}, Interval: -1})
	for _, want := range []string{"Name", "Meta", "Advertise", "portless", "key 1", "Interval"} {
		require.ErrorContains(t, err, want)
	}
	n := start(t, Config{Listen: "127.0.0.1:0"})
	require.ErrorContains(t, n.SetMeta(long), "at most 512")
	require.ErrorContains(t, n.Broadcast([]byte(long)), "at most 1024")
	_, err = Start(Config{Listen: n.Self().Addr})
	require.ErrorContains(t, err, n.Self().Addr)
}

func TestPreferredIP(t *testing.T) {
	var addrs []net.Addr
	for _, ip := range []string{"127.0.0.1", "192.0.2.1", "10.0.0.1"} {
		addrs = append(addrs, &net.IPNet{IP: net.ParseIP(ip), Mask: net.CIDRMask(8, 32)})
		require.Equal(t, ip, preferredIP(addrs).String())
	}
}

func FuzzEnvelope(f *testing.F) {
	f.Add([]byte{formatPlainV1, 1, 2, 3, 4}, uint(0))
	f.Add(bytes.Repeat([]byte{formatSealedV1}, 13), uint(15))
	f.Fuzz(func(t *testing.T, b []byte, flipped uint) {
		for _, keys := range [][][]byte{nil, {oldKey, newKey}} {
			e, err := newEnvelope("label", keys)
			require.NoError(t, err)
			_, _ = e.open(b) // must not panic
			datagram := e.seal(b, func([]byte) {})
			opened, err := e.open(datagram)
			require.NoError(t, err)
			require.Equal(t, string(b), string(opened))
			datagram[flipped%uint(len(datagram))] ^= 1
			_, err = e.open(datagram)
			require.Error(t, err)
		}
	})
}

// A lone seed first listens for the members of a running cluster.
func TestALoneSeedIsReadyWithinThreeSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		socket, err := transporttest.New(1).Host("a").ListenDatagrams(":1")
		require.NoError(t, err)
		seed := start(t, Config{Name: "a", Socket: socket, Seeds: []string{"a:1"}})

		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		require.NoError(t, seed.Ready(ctx), "a short deadline is no failure")
		time.Sleep(2900 * time.Millisecond) // virtual
		require.True(t, seed.Health(t.Context()).Ready)
	})
}
