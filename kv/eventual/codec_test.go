package eventual_test

import (
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// Logs on disks have these bytes.
func TestRecordsKeepTheirEncoding(t *testing.T) {
	dot := clock.Dot{Node: 2, Count: 3}
	e := eventual.Entry{Key: "k", Siblings: []eventual.Sibling{{Dot: dot, Time: clock.Timestamp{Wall: 4, Logical: 5}, Value: "v"}}, Seen: eventual.DotsOf(dot)}
	for text, r := range map[string]machine.Record{
		"0107060102030301016b010203040501760102030301": eventual.Update{Partition: 7, Count: 6, Covered: e.Seen, Entries: []eventual.Entry{e}, Joined: true},
		"0207": eventual.Dropped{Partition: 7},
		"030102080104017a0105000107": eventual.Adopted{
			Ring: eventual.Ring{Version: 1, Replicas: 2, Partitions: 8, Nodes: []ring.Node{{ID: 4, Zone: "z"}}, Previous: members(5)}, Waiting: []int{7},
		},
	} {
		require.Equal(t, text, hex.EncodeToString(r.AppendTo(nil)))
		decoded, err := eventual.Codec{}.DecodeRecord(r.AppendTo(nil))
		require.NoError(t, err)
		require.Equal(t, r, decoded)
	}
}

func TestMalformedPacketsAreRefused(t *testing.T) {
	one := eventual.Sibling{Dot: clock.Dot{Node: 1, Count: 1}}
	for want, m := range map[string]eventual.Message{
		"the count of a write is 0":           eventual.Put{Entry: eventual.Entry{Siblings: []eventual.Sibling{{}}}},
		"sibling 1 is not after":              eventual.Got{Entry: eventual.Entry{Siblings: []eventual.Sibling{one, one}}},
		"entry 1 of a page is not after":      eventual.Page{Entries: []eventual.Entry{{Key: keyIn(1)}, {Key: keyIn(0)}}},
		"there are 0 sums":                    eventual.Sums{},
		"there are 17 sums":                   eventual.Sums{Children: make([]eventual.Sum, 17)},
		"the depth of a range is 16":          eventual.Sums{Range: eventual.Range{Depth: 16}, Children: make([]eventual.Sum, 1)},
		"the prefix of a range is 16":         eventual.Pull{Range: eventual.Range{Depth: 1, Prefix: 16}},
		"the first child is 16":               eventual.Pull{First: 16},
		"the purpose is 5":                    eventual.Done{Sweep: eventual.Sweep{Purpose: 5}},
		"the partition is 16384, expected at": eventual.Root{Partition: ring.MaxPartitions},
	} {
		_, err := eventual.Codec{}.DecodeMessage(eventual.Packet{Messages: []eventual.Message{m}}.AppendTo(nil))
		require.ErrorIs(t, err, wire.ErrMalformed)
		require.ErrorContains(t, err, want)
	}
	for _, spans := range [][]byte{{1, 1, 2, 1}, {2, 1, 1, 1, 1, 2, 2}, {2, 2, 1, 1, 1, 5, 5}} {
		_, err := eventual.DecodeDots(spans)
		require.ErrorContains(t, err, "expected spans that ascend")
	}
}
