package service

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
)

// Healthy is Node.Health for a service that returns a host.Health. As in LogHealth,
// corruption that a node has survived does not count.
func Healthy(h host.Health) error {
	if !h.Ready {
		return fmt.Errorf("not ready: %s", strings.Join(h.Problems, "; "))
	}
	return Problems(slices.DeleteFunc(h.Problems, func(problem string) bool {
		return h.Log.Corrupt && !h.Log.Truncated && strings.Contains(problem, h.Log.Recovery)
	}))
}
