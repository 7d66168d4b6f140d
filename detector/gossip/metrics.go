package gossip

import "github.com/tenet-go/tenet/internal/metric"

// metricSource keeps the embedded field of Node unexported.
type metricSource = metric.Source

// totals counts what has happened since the start.
type totals struct {
	sent, received     traffic
	failures, rejected uint64
}

type traffic struct{ datagrams, bytes uint64 }

func (t *traffic) add(datagram []byte) {
	t.datagrams++
	t.bytes += uint64(len(datagram))
}

func (n *Node) metrics() []metric.Sample {
	n.mu.Lock()
	defer n.mu.Unlock()
	members, suspects, queued := n.mesh.Sizes()
	return []metric.Sample{
		gauge("members", "Members that have neither left nor failed, including this one.", members),
		gauge("suspects", "Members that are suspected of having failed.", suspects),
		counter("failures", "", "Members reported as failed.", n.totals.failures),
		counter("sent", "By", "Bytes sent, without UDP headers.", n.totals.sent.bytes),
		counter("received", "By", "Bytes received, without UDP headers.", n.totals.received.bytes),
		counter("datagrams.sent", "", "Datagrams sent.", n.totals.sent.datagrams),
		counter("datagrams.received", "", "Datagrams received.", n.totals.received.datagrams),
		counter("datagrams.unsent", "", "Datagrams that the socket could not send.", n.warnings[unsent].count),
		counter("datagrams.unreadable", "", "Datagrams that could not be read, as with another key or cluster label.", n.warnings[unreadable].count),
		gauge("broadcasts.queued", "Broadcasts that wait to be sent or forwarded.", queued),
		counter("broadcasts.rejected", "", "Calls of Broadcast that returned ErrBusy.", n.totals.rejected),
		counter("broadcasts.dropped", "", "Broadcasts dropped because the application reads them too slowly.", n.warnings[unread].count),
	}
}

const metricPrefix = "tenet.gossip."

func gauge(name, help string, value int) metric.Sample {
	return metric.Sample{Name: metricPrefix + name, Help: help, Value: uint64(value)}
}

func counter(name, unit, help string, value uint64) metric.Sample {
	return metric.Sample{Name: metricPrefix + name, Unit: unit, Help: help, Counter: true, Value: value}
}
