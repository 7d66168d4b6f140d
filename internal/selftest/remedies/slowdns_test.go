//go:build extended

package remedies

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector/gossip"
	membership "github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/replicated"
)

// A silent name server needs no remedy. These stories use the real network and the real
// clock, because a simulated network has no resolver.
func TestASilentNameServer(t *testing.T) {
	system := net.DefaultResolver
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: dialSlowServer}
	defer func() { net.DefaultResolver = system }()

	// The stories mostly wait, so all run at once.
	var stories sync.WaitGroup
	for name, story := range map[string]func(*testing.T){
		"nodes and a client":  slowPeers,
		"an empty disk":       slowSurvey,
		"a start's deadline":  startWithoutDNS,
		"named nodes":         slowSeeds,
		"a detector's seed":   slowDetectorSeed,
		"the seeds of gossip": slowGossipSeeds,
	} {
		stories.Go(func() { t.Run(name, story) })
	}
	stories.Wait()
}

func slowPeers(t *testing.T) {
	addresses := freeAddresses(t, 3)
	peers := replicated.Peers{}
	var forClient []string
	for i, address := range addresses {
		peers[nodeID(i+1)] = withName(fmt.Sprint("peer", i), address)
		forClient = append(forClient, withName(fmt.Sprint("client", i), address))
	}
	var configs []replicated.Config
	for i, address := range addresses {
		configs = append(configs, replicated.Config{ID: nodeID(i + 1), Peers: peers, Listen: address})
	}
	startAll(t, configs...)

	client, err := replicated.Dial(inTime(t, slowLookup+3*time.Second), forClient, replicated.ClientConfig{})
	require.NoError(t, err, "one lookup's time is enough for all addresses")
	require.NoError(t, client.Close())
}

// A node that has lost its disk says so, however long the lookup takes.
func slowSurvey(t *testing.T) {
	addresses := freeAddresses(t, 2)
	peers := replicated.Peers{1: addresses[0], 2: addresses[1]}
	nodes := startAll(t, replicated.Config{ID: 1, Peers: peers}, replicated.Config{ID: 2, Peers: peers})
	require.NoError(t, nodes[1].Close(inTime(t, time.Minute)))

	peers = replicated.Peers{1: withName("survey", addresses[0]), 2: addresses[1]}
	n, err := replicated.Start(t.Context(), new(list), onEmptyDisk(replicated.Config{ID: 2, Peers: peers}))
	require.NoError(t, err)
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		assert.ErrorContains(c, n.Ready(t.Context()), "know node 2 with another data directory")
	}, 4*slowLookup, 100*time.Millisecond)
	require.NoError(t, n.Close(t.Context()))
}

func startWithoutDNS(t *testing.T) {
	addresses := freeAddresses(t, 2)
	peers := replicated.Peers{1: addresses[0], 2: withName("never", addresses[1])}
	ctx := inTime(t, 8*time.Second)
	n, err := replicated.Start(ctx, new(list), onEmptyDisk(replicated.Config{ID: 1, Peers: peers}))
	require.NoError(t, err)
	require.NoError(t, ctx.Err())
	require.NoError(t, n.Close(t.Context()))
}

func slowSeeds(t *testing.T) {
	addresses := freeAddresses(t, 2)
	seeds := []string{withName("seed-a", addresses[0]), withName("seed-b", addresses[1])}
	founders := []string{"a", "b"}
	var configs []replicated.Config
	for i, name := range founders {
		naming := replicated.Naming{Name: name, Founders: founders, Seeds: seeds}
		configs = append(configs, replicated.Config{Listen: addresses[i], Naming: naming})
	}
	startAll(t, configs...)
}

func slowDetectorSeed(t *testing.T) {
	addresses := freeAddresses(t, 2)
	var seeds []string
	for i, address := range addresses {
		d, err := membership.Join(membership.Config{
			ID: nodeID(i + 1), Group: "g", Listen: address, Address: address, Seeds: seeds, Folder: disktest.New(1).Folder(), Logger: discard,
		})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, d.Close()) })
		members, err := d.Members(t.Context())
		require.NoError(t, err)
		require.Len(t, members, i+1)
		seeds = []string{withName("detector", address)}
	}
}

func slowGossipSeeds(t *testing.T) {
	start := func(name string, seeds ...string) *gossip.Node {
		n, err := gossip.Start(gossip.Config{Name: name, Listen: "127.0.0.1:0", Seeds: seeds, Logger: discard})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, n.Close()) })
		return n
	}
	first := start("a").Self().Addr
	second := start("b", withName("gossip1", first), withName("gossip2", first))
	reached, err := second.Join(inTime(t, 2*slowLookup))
	require.NoError(t, err)
	require.Positive(t, reached)
}

var discard = slog.New(slog.DiscardHandler)

func onEmptyDisk(c replicated.Config) replicated.Config {
	c.Folder = disktest.New(1).Folder()
	c.Logger = discard
	return c
}

// startAll starts nodes at once, creates their cluster, and makes a write through each.
func startAll(t *testing.T, configs ...replicated.Config) []*replicated.Node {
	ctx := inTime(t, time.Minute)
	nodes := make([]*replicated.Node, len(configs))
	errs := make([]error, len(configs))
	var starts sync.WaitGroup
	for i, c := range configs {
		starts.Go(func() {
			nodes[i], errs[i] = replicated.Start(ctx, new(list), onEmptyDisk(c))
			if errs[i] == nil {
				t.Cleanup(func() { _ = nodes[i].Close(t.Context()) }) // it may lack a quorum
				_, errs[i] = nodes[i].Do(ctx, "1")
			}
		})
	}
	_, err := replicated.Init(ctx, cmp.Or(configs[0].Listen, configs[0].Peers[1]), replicated.ClientConfig{})
	starts.Wait()
	for _, err := range append(errs, err) {
		require.NoError(t, err)
	}
	return nodes
}

func inTime(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func freeAddresses(t *testing.T, n int) []string {
	addresses, err := loopback.Addresses(n)
	require.NoError(t, err)
	return addresses
}

// withName replaces the IP address in a host:port with a name that has it in its labels.
func withName(label, address string) string {
	ip, port, _ := net.SplitHostPort(address)
	return fmt.Sprintf("%s.%s.test.:%s", label, ip, port)
}

// slowLookup exceeds the limit of each attempt to connect.
const slowLookup = 5500 * time.Millisecond

// dialSlowServer connects the resolver to a name server that responds after slowLookup,
// except for the label "never".
func dialSlowServer(_ context.Context, _, _ string) (net.Conn, error) {
	client, server := net.Pipe()
	go func() {
		defer server.Close()
		query := make([]byte, 512)
		n, err := server.Read(query)
		if err != nil {
			return
		}
		response, label := respond(query[2:n]) // a stream has the length first
		time.Sleep(slowLookup)
		if label == "never" {
			time.Sleep(10 * time.Second)
			return
		}
		_, _ = server.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(response))), response...))
	}()
	return patientConn{client}, nil
}

// patientConn makes the test independent of the timeout in resolv.conf.
type patientConn struct{ net.Conn }

func (patientConn) SetDeadline(time.Time) error { return nil }

// respond answers a DNS query for a name of withName (RFC 1035, section 4.1).
func respond(query []byte) (response []byte, firstLabel string) {
	const headerBytes, typeA = 12, 1
	var labels []string
	end := headerBytes
	for ; query[end] != 0; end += 1 + int(query[end]) {
		labels = append(labels, string(query[end+1:][:query[end]]))
	}
	response = query[:end+5]       // up to the type and class of the question
	copy(response[2:], "\x85\x80") // an authoritative response
	response[11] = 0               // no additional record
	if query[end+2] == typeA && len(labels) > 4 {
		response[7] = 1 // one answer, for the name in the question
		response = append(response, 0xc0, headerBytes, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4)
		response = append(response, net.ParseIP(strings.Join(labels[1:5], ".")).To4()...)
	}
	return response, labels[0]
}
