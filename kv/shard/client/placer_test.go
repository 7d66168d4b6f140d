package client

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/internal/placement"
)

func TestLeadershipGoesOnlyToANodeWithTheReplica(t *testing.T) {
	for name, c := range map[string]struct {
		target []usage
		want   []byte
	}{
		"it has the replica": {[]usage{{number: 0}, {number: 7}}, []byte{7, 2}},
		"its map is stale":   {[]usage{{number: 0}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			p := placer{transfers: []placement.Transfer{{Shard: 7, To: 2}}}
			p.hear(time.Time{}, &report{node: 2, shards: c.target})
			require.Equal(t, c.want, p.hear(time.Time{}, &report{node: 1, shards: []usage{{number: 7, leads: true}}}))
		})
	}
}
