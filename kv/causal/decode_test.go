package causal_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// TestEncodingsStay: later versions must read what is on disks, and what older peers
// send.
func TestEncodingsStay(t *testing.T) {
	put := &causal.Update{Dot: clock.Dot{Node: 2, Count: 1}, Rank: 4, Key: "k", Value: "v", Replaces: vector(3)}
	deletion := &causal.Update{Dot: clock.Dot{Node: 2, Count: 2}, Rank: 5, Key: "k", Delete: true}
	const putBytes = "020104016b000176010103"
	for want, data := range map[string]machine.Data{
		"0101010301" + putBytes + "01":       causal.Updates{After: vector(3), List: []*causal.Update{put}, More: true},
		"02010001":                           causal.Digest{Have: causal.ContextOf([]*causal.Update{{Dot: clock.Dot{Count: 1}}})},
		"02010103":                           causal.Digest{Have: vector(3)},
		"030102010701" + putBytes + "00":     causal.Part{Of: vector(0, 1), Offset: 7, Values: []*causal.Update{put}},
		"0401010307":                         causal.Fetch{Of: vector(3), Offset: 7},
		"0502" + putBytes + "020205016b0100": causal.Batch{put, deletion},
		"0601" + putBytes:                    causal.Recent{put},
	} {
		b := data.AppendTo(nil)
		require.Equal(t, want, hex.EncodeToString(b), "%v", data)
		var decoded machine.Data
		decoded, err := causal.Codec{}.DecodeMessage(b)
		if err != nil {
			decoded, err = causal.Codec{}.DecodeRecord(b)
		}
		require.NoError(t, err)
		require.Equal(t, data, decoded)
	}
}

func TestBadMessagesAreErrors(t *testing.T) {
	of := func(u causal.Update) []*causal.Update {
		u.Dot = clock.Dot{Node: 1, Count: 2}
		return []*causal.Update{&u}
	}
	for _, c := range []struct {
		want string
		b    []byte
	}{
		{"the kind of message is missing", nil},
		{"the kind of message is 5, expected 1 to 4", causal.Batch{}.AppendTo(nil)},
		{"node 1 after node 1", []byte{2, 2, 1, 1, 1, 1}},
		{"the count of node 1 is 0", []byte{2, 1, 1, 0}},
		{"the count of node 1 is 9223372036854775808", causal.Digest{Have: vector(1 << 63)}.AppendTo(nil)},
		{"the number of updates is 100", []byte{1, 0, 100, 0}},
		{"there are no updates", causal.Updates{}.AppendTo(nil)},
		{"the update 1:2, expected 1:1", causal.Updates{List: of(causal.Update{})}.AppendTo(nil)},
		{"the key is too large", causal.Updates{After: vector(1), List: of(causal.Update{Key: strings.Repeat("k", causal.MaxKey+1)})}.AppendTo(nil)},
		{"the value is too large", causal.Updates{After: vector(1), List: of(causal.Update{Value: strings.Repeat("v", causal.MaxValue+1)})}.AppendTo(nil)},
		{"to ascend", causal.Part{Of: vector(2), Values: append(of(causal.Update{Key: "b"}), of(causal.Update{Key: "a"})...)}.AppendTo(nil)},
		{"a part has no values", causal.Part{Of: vector(1)}.AppendTo(nil)},
		{"1:2 is not a value of an image of {1:1}", causal.Part{Of: vector(1), Values: of(causal.Update{})}.AppendTo(nil)},
		{"1:2 is not a value of an image of {1:2}", causal.Part{Of: vector(2), Values: of(causal.Update{Delete: true})}.AppendTo(nil)},
		{"1 bytes follow", []byte{2, 0, 0}},
	} {
		_, err := causal.Codec{}.DecodeMessage(c.b)
		require.ErrorContains(t, err, c.want)
	}
	_, err := causal.Codec{}.DecodeRecord([]byte{2, 0})
	require.ErrorContains(t, err, "the kind of record is 2")
}
