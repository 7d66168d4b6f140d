// Package member maps etcd's peer URLs and member IDs to Tenet's addresses and
// node IDs.
package member

import (
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// The ranges of node IDs. Lower IDs are left for operators to choose.
const (
	// FirstAddedID is the first ID that MemberAdd assigns. It counts upward.
	FirstAddedID machine.NodeID = 1 << 28
	// FirstDerivedID is the lowest ID that is derived from --initial-cluster.
	FirstDerivedID machine.NodeID = 1 << 30
)

// Address validates a member's peer URLs, and returns the host:port at which
// its peers dial it: that of the first URL in sorted order.
func Address(urls []string) (address string, err error) {
	if len(urls) == 0 {
		return "", errors.New("there is no peer URL")
	}
	for _, text := range slices.Backward(slices.Sorted(slices.Values(urls))) {
		u, err := url.Parse(text)
		if err != nil || !slices.Contains([]string{"http", "https", "tenet"}, u.Scheme) || u.Port() == "" || u.Path != "" {
			return "", fmt.Errorf("the peer URL is %.200q, expected http://HOST:PORT or https://HOST:PORT", text)
		}
		address = u.Host
	}
	return address, nil
}
