package faulttest

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/internal/check/faultnet"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "serve" {
		panic(serve(os.Args[2]))
	}
	goleak.VerifyTestMain(m)
}

// serve is a server with volatile registers. A connection has one request, which
// ends with a half-close: "write KEY VALUE", "read KEY", or "via PORT REQUEST".
func serve(port string) error {
	l, err := net.Listen("tcp", "127.0.0.1:"+port)
	if err != nil {
		return err
	}
	var registers sync.Map
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer c.Close()
			request, _ := io.ReadAll(c)
			switch f := strings.SplitN(string(request), " ", 3); f[0] {
			case "write":
				registers.Store(f[1], f[2])
				fmt.Fprint(c, 0)
			case "read":
				value, _ := registers.LoadOrStore(f[1], 0)
				fmt.Fprint(c, value)
			case "via":
				if value, err := remote(f[1]).send(context.Background(), f[2]); err == nil {
					fmt.Fprint(c, value)
				}
			}
		}()
	}
}

// remote is a client of the server at that port.
type remote string

func (r remote) send(ctx context.Context, request string) (value int, err error) {
	c, err := net.Dial("tcp", "127.0.0.1:"+string(r))
	if err != nil {
		return 0, notApplied(err)
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	fmt.Fprint(c, request)
	_ = c.(*net.TCPConn).CloseWrite()
	_, err = fmt.Fscan(c, &value)
	return value, err
}

func (r remote) Read(ctx context.Context, key int) (int, error) {
	return r.send(ctx, fmt.Sprint("read ", key))
}

func (r remote) Write(ctx context.Context, key, value int) error {
	_, err := r.send(ctx, fmt.Sprint("write ", key, value))
	return err
}

// servers returns a run whose clients all use the first node.
func servers(t *testing.T, nodes int, faults ...Fault) Config {
	return Config{
		Nodes: nodes, Faults: faults, Operations: 200, Outage: 20 * time.Millisecond, Timeout: time.Minute, Dir: t.TempDir(),
		Command:  func(n *Node) []string { return []string{os.Args[0], "serve", n.Port("")} },
		Workload: Register(func(_ context.Context, n *Node) (remote, error) { return remote(n.Cluster[0].Port("")), nil }),
	}
}

func TestPartitionSeparatesOnlyOneNode(t *testing.T) {
	r := newRun(settings{Config: servers(t, 3)}.withDefaults())
	server := r.Command
	r.Command = func(n *Node) []string {
		if n.ID == 3 { // a child process dials
			return append([]string{"sh", "-c", `"$@"; exit`, "sh"}, server(n)...)
		}
		return server(n)
	}
	r.abort = func(err error) { t.Error(err) }
	t.Cleanup(func() {
		for _, n := range r.nodes {
			kill([]*Node{n})
			require.NoError(t, n.remove())
		}
		require.NoError(t, r.network.Close())
	})
	require.NoError(t, r.startNodes(t.Context()))
	reaches := func(from, to int, timeout time.Duration) bool {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		_, err := remote(r.nodes[from].ProxyPort("")).send(ctx, "via "+r.nodes[to].ProxyPort("")+" read 0")
		return err == nil
	}
	require.Eventually(t, func() bool { return reaches(0, 1, time.Minute) && reaches(0, 2, time.Minute) }, time.Minute, tick)
	heal, err := r.isolate(r.nodes[0])
	require.NoError(t, err)
	require.False(t, reaches(0, 1, 200*time.Millisecond))
	require.False(t, reaches(2, 0, 200*time.Millisecond))
	require.True(t, reaches(1, 2, time.Minute))
	require.True(t, reaches(0, 0, time.Minute))
	requireAbandonedIsHeld(t, r, r.nodes[1])
	r.awaitHeldTraffic(t.Context(), r.nodes[0])
	heal()
	require.True(t, reaches(0, 1, time.Minute))

	var cause error
	r.Recovery, r.abort = tick, func(err error) { cause = err }
	require.NoError(t, r.network.Close())
	r.network = faultnet.New() // without connections that are still closing
	r.awaitHeldTraffic(t.Context(), r.nodes[0])
	require.ErrorContains(t, cause, "held back no traffic")
}

// requireAbandonedIsHeld sends a write to a node's proxy during a partition, and
// closes the connection before the proxy can look up its dialer.
func requireAbandonedIsHeld(t *testing.T, r *run, n *Node) {
	func() {
		n.starting.Lock() // identify waits for it
		defer n.starting.Unlock()
		c, err := net.Dial("tcp", "127.0.0.1:"+n.ProxyPort(""))
		require.NoError(t, err)
		fmt.Fprint(c, "write 9 9")
		require.NoError(t, c.Close())
	}()
	route := faultnet.Route{From: r.unidentified(), To: machine.NodeID(n.ID)}
	require.Eventually(t, func() bool { return r.network.Holding(route) }, time.Minute, tick)
	value, err := remote(n.Port("")).Read(t.Context(), 9)
	require.NoError(t, err)
	require.Zero(t, value)
}

func TestBrokenSetupFails(t *testing.T) {
	crash := func(*Node) []string { return []string{"sh", "-c", "echo bad flag; exit 3"} }
	for want, change := range map[string]func(*Config){
		"sh exited unexpectedly with code 3\n| bad flag": func(c *Config) { c.Command = crash },
		"Init exited with code 3\n| bad flag":            func(c *Config) { c.Init = crash },
		"executable file not found":                      func(c *Config) { c.Command = func(*Node) []string { return []string{"tenet-no-such-program"} } },
		"must stay in the foreground":                    func(c *Config) { c.Command = func(*Node) []string { return []string{"true"} } },
		"the client uses another server":                 func(c *Config) { c.Workload = Register((&store{}).connect) },
		"use Node.ProxyPort":                             func(c *Config) { c.Nodes, c.Faults = 2, []Fault{Partition} },
	} {
		c := servers(t, 1)
		change(&c)
		_, err := Run(t.Context(), c)
		require.ErrorContains(t, err, want)
	}
}
