package server

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/replicated"
)

// probeInterval is the minimum time between two probes of a peer.
const probeInterval = 15 * time.Second

// probePeers measures the round trip to each peer after a scrape.
func (m *metrics) probePeers() {
	for s := m.server; ; s.pause(probeInterval) {
		select {
		case <-m.scraped:
		case <-s.running.Done():
			return
		}
		for _, peer := range s.node.Members() {
			if peer.ID != s.config.Node.ID {
				m.probe(peer)
			}
		}
	}
}

// probe makes a whole request, because a peer would log an abandoned handshake.
func (m *metrics) probe(peer replicated.Member) {
	c := m.server.config.Node
	ctx, cancel := context.WithTimeout(m.server.running, handshakeTimeout)
	defer cancel()
	network := timedNetwork{c.Network, m.roundTrips.WithLabelValues(fmt.Sprintf("%x", uint64(peer.ID)))}
	_, _ = replicated.FetchStatus(ctx, peer.Address, replicated.ClientConfig{Cluster: c.Cluster, TLS: c.TLS, Network: network}) // no sample then
}

// timedNetwork observes the time to connect, which takes one round trip.
type timedNetwork struct {
	transport.Network
	seconds prometheus.Observer
}

func (n timedNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	began := time.Now()
	conn, err := n.Network.Dial(ctx, address)
	if err == nil {
		n.seconds.Observe(time.Since(began).Seconds())
	}
	return conn, err
}
