package transport

import (
	"strings"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// transfer returns how long a message takes from node 1 to node 2.
func (c *cluster) transfer(m machine.Data) time.Duration {
	c.t.Helper()
	began := time.Now()
	c.nodes[1].Send(2, 0, m)
	select {
	case <-c.inbox[2].arrived:
	case <-time.After(10 * time.Minute): // virtual
		c.t.Fatal("the message has not arrived")
	}
	return time.Since(began)
}

func large(bytes int) text { return text(strings.Repeat("x", bytes)) }
