package recovery_test

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The rows of the table.
const (
	survived     = "crashes survived, of 5 nodes"
	lost         = "acknowledged commands lost, over all crashes"
	messages     = "messages per command, 1 client"
	ofPrimary    = "of these, sent by the primary"
	syncs        = "syncs per command, 1 client"
	messagesBusy = "messages per command, 50 clients"
	syncsBusy    = "syncs per command, 50 clients"
	applies      = "nodes that apply a command"
	latency      = "latency of a command, ms"
	readLatency  = "latency of a read, ms"
	detected     = "primary crashes: detected after, ms"
	takenOver    = "… another node leads after, ms"
	answered     = "… a command completes after, ms"
	returned     = "… from its restart until it counts toward commits, ms"
	backupLost   = "backup crashes: a command completes after, ms"
)

// figures are the measurements of one strategy.
type figures map[string][]float64

func (f figures) add(row string, x float64) { f[row] = append(f[row], x) }

func (f figures) median(row string) float64 {
	return slices.Sorted(slices.Values(f[row]))[len(f[row])/2]
}

func since(t time.Time) float64 { return time.Since(t).Seconds() * 1000 }

func (c cluster) slowLinks() {
	for from := range c.peers {
		for to := range c.peers {
			c.Network.Delay(replicatedtest.Host(from), replicatedtest.Host(to), time.Millisecond, 2*time.Millisecond)
		}
	}
}

// traffic returns how many messages some nodes have sent, heartbeats included, and how
// often their disks were synced.
func (c cluster) traffic(nodes ...machine.NodeID) (sent, synced float64) {
	for _, id := range nodes {
		s := c.status(id)
		synced += float64(s.Log.Syncs)
		for _, p := range s.Peers {
			sent += float64(p.Sent)
		}
	}
	return sent, synced
}

// costs measures commands and reads at the primary, without failures.
func (c cluster) costs(f figures) {
	primary := c.Leader()
	c.do(primary, "x") // which opens the session
	c.await(c.whole)

	sent0, synced0 := c.traffic(1, 2, 3)
	own0, _ := c.traffic(primary)
	began := time.Now()
	c.load(primary, "x", 1, 100)
	f.add(latency, since(began)/100)
	sent1, synced1 := c.traffic(1, 2, 3)
	own1, _ := c.traffic(primary)
	f.add(messages, (sent1-sent0)/100)
	f.add(ofPrimary, (own1-own0)/100)
	f.add(syncs, (synced1-synced0)/100)

	c.load(primary, "x", 50, 10)
	sent2, synced2 := c.traffic(1, 2, 3)
	f.add(messagesBusy, (sent2-sent1)/500)
	f.add(syncsBusy, (synced2-synced1)/500)

	took := 0.0
	for range 100 {
		time.Sleep(10 * time.Millisecond)
		began = time.Now()
		c.read(primary)
		took += since(began)
	}
	f.add(readLatency, took/100)
	f.add(applies, float64(c.count(1)+c.count(2)+c.count(3))/float64(c.count(primary)))
}

// failover measures the crash of the primary after 500 commands of 1 ms each, its
// return after 500 more commands, and the crash of a backup. The crash comes after a
// delay, at some moment between two heartbeats.
func (c cluster) failover(f figures, delay time.Duration) {
	old := c.Leader()
	a, b := old%3+1, (old+1)%3+1
	c.load(a, "slow", 50, 10)
	time.Sleep(200*time.Millisecond + delay)
	acknowledged := c.count(old)

	began := time.Now()
	c.Crash(old)
	c.await(func() bool { return c.status(a).Leader != old || c.status(b).Leader != old })
	f.add(detected, since(began))
	c.await(func() bool { return c.status(a).Role == "leader" || c.status(b).Role == "leader" })
	f.add(takenOver, since(began))
	c.do(a, "x")
	f.add(answered, since(began))

	c.load(a, "x", 50, 10)
	began = time.Now()
	c.Start(old)
	c.await(c.whole)
	f.add(returned, since(began))
	time.Sleep(time.Second) // in which it applies its log

	primary := c.Leader()
	c.do(primary, "x")
	began = time.Now()
	c.Crash(primary%3 + 1)
	c.do(primary, "x")
	f.add(backupLost, since(began))
	f.add(lost, float64(acknowledged+503-c.read(primary)))
}

// attrition crashes one primary after the other, each right after an answer, until
// there is no answer. Then it cuts the power of the rest, and starts all.
func (c cluster) attrition(f figures) {
	up, acknowledged := c.peers.IDs(), 0
	for {
		if _, err := c.try(up[0], "x"); err != nil {
			break
		}
		acknowledged++
		primary := c.status(up[0]).Leader
		c.Crash(primary)
		up = slices.DeleteFunc(up, func(id machine.NodeID) bool { return id == primary })
	}
	f.add(survived, float64(acknowledged-1))
	for _, id := range up {
		c.Crash(id)
	}
	for id := range c.peers {
		c.Start(id)
	}
	f.add(lost, float64(acknowledged-c.read(1)))
}
