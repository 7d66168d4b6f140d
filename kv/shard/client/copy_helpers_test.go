package client

import "github.com/tenet-go/tenet/replicated/replicatedtest"

func (c *cluster) limitBandwidth(bytesPerSecond int) {
	for _, from := range nodes {
		for _, to := range nodes {
			c.network.Slow(replicatedtest.Host(from), replicatedtest.Host(to), bytesPerSecond)
		}
	}
}
