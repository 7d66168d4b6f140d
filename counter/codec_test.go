package counter_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

var (
	_ machine.Codec      = counter.Codec{}
	_ machine.Timed      = (*counter.Protocol)(nil)
	_ machine.Summarized = (*counter.Storage)(nil)
)

// TestEncodingsAreCanonical: what replicas exchange decodes to the same, and
// different deltas and digests have different encodings and strings.
func TestEncodingsAreCanonical(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := newCluster(3, rapid.Bool().Draw(t, "bounded"))
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			c.step(t)
		}
		_, err := counter.Codec{}.DecodeMessage(nil)
		require.ErrorContains(t, err, "the kind of message is missing")
		texts := map[string]string{}
		for _, r := range c.replicas {
			c.publish(everything(r))
			message, err := counter.Codec{}.DecodeMessage(r.Digest().AppendTo(nil))
			require.NoError(t, err)
			digest := message.(counter.Digest)
			require.Equal(t, r.Digest().String(), digest.String())
			require.Empty(t, r.Missing(digest).Shares())
			for replica, version := range digest.All() {
				require.Equal(t, version, digest.Version(replica))
			}
		}
		for _, d := range c.sent {
			encoded := d.AppendTo(nil)
			decoded, err := counter.DecodeDelta(encoded)
			require.NoError(t, err)
			require.Equal(t, encoded, decoded.AppendTo(nil))
			require.Equal(t, d.String(), decoded.String())
			if before, known := texts[d.String()]; known {
				require.Equal(t, before, string(encoded))
			}
			texts[d.String()] = string(encoded)
		}
		encodings := map[string]bool{}
		for _, encoded := range texts {
			encodings[encoded] = true
		}
		require.Len(t, encodings, len(texts))
	})
}

func TestDecodersSayWhatIsWrong(t *testing.T) {
	for want, b := range map[string][]byte{
		"the kind of message is missing":                          {},
		"tag 9 is not a delta, expected 2 or 3":                   {9},
		"the length of the name of the counter is 5, but":         {2, 5, 'x'},
		"the number of shares is 3, but 4 bytes follow":           {2, 0, 3, 1, 0, 2, 0},
		"a node is 4294967296, expected at most":                  {2, 0, 1, 0x80, 0x80, 0x80, 0x80, 0x10, 0, 2, 0},
		"the share of 1 has version 0, expected at least":         {2, 0, 1, 1, 0, 0, 0},
		"the share of 1 after that of 1, expected them":           {2, 0, 2, 1, 0, 2, 0, 1, 0, 2, 0},
		"the share of 1 has a list of transfers, which":           {2, 0, 1, 1, 0, 3, 0, 0, 0, 0},
		"whether the replica has retired is 2, expected 0":        {2, 0, 1, 1, 0, 3, 0, 0, 0, 2},
		"names itself or a retired replica as its heir":           {2, 0, 1, 1, 0, 3, 0, 0, 0, 1, 1, 0},
		"a gift of 0, expected 1 to":                              {2, 0, 1, 1, 0, 3, 0, 0, 1, 2, 0, 0, 0},
		"a gift to 2 after one to 2, expected them":               {2, 0, 1, 1, 0, 3, 0, 0, 2, 2, 0, 1, 2, 0, 1, 0},
		"retired replica 2.1 after 2, expected ascending order":   {2, 0, 1, 1, 0, 3, 0, 2, 2, 0, 0, 2, 1, 0, 0, 0},
		"18446744073709551615 incarnations after 2.1 overflow":    {2, 0, 1, 1, 0, 3, 0, 1, 2, 1, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1, 0, 0},
		"the encoding has ended, but 1 bytes follow":              {2, 0, 0, 7},
		"the share of 2 after that of 3, expected them":           {2, 0, 2, 3, 0, 2, 0, 2, 0, 2, 0},
		"retired replica 2 after 3, expected ascending order":     {2, 0, 1, 1, 0, 3, 0, 2, 3, 0, 0, 2, 0, 0, 0, 0},
		"retired replica 2.1 after 2.3, expected ascending order": {2, 0, 1, 1, 0, 3, 0, 2, 2, 1, 2, 2, 1, 0, 0, 0},
		"its heir: [1], 0": {2, 0, 1, 1, 0, 3, 0, 1, 1, 0, 0, 0, 0},
		"its heir: [2], 2": {2, 0, 1, 1, 0, 3, 0, 1, 2, 0, 0, 0, 1, 2, 0},
		"a gift of 9223372036854775808, expected 1 to":     {2, 0, 1, 1, 0, 3, 0, 0, 1, 2, 0, 128, 128, 128, 128, 128, 128, 128, 128, 128, 1, 0},
		"the number of retired replicas is 2, but 5 bytes": {2, 0, 1, 1, 0, 3, 0, 2, 2, 0, 0, 0, 0},
		"the number of gifts is 2, but 5 bytes":            {2, 0, 1, 1, 0, 3, 0, 0, 2, 2, 0, 1, 3, 0},
	} {
		d, err := counter.DecodeDelta(b)
		require.ErrorIs(t, err, wire.ErrMalformed, want)
		require.ErrorContains(t, err, "counter: delta: ")
		require.ErrorContains(t, err, want)
		require.True(t, d.Empty())
	}
	for want, b := range map[string][]byte{
		"tag 2 is not a digest, expected 1":         {2},
		"replica 1 after 1, expected them":          {1, 2, 1, 0, 1, 1, 0, 1},
		"replica 1 after 2, expected them":          {1, 2, 2, 0, 1, 1, 0, 1},
		"version 0 of replica 1, expected at least": {1, 1, 1, 0, 0},
		"the number of versions is 2, but 5 bytes":  {1, 2, 1, 0, 1, 2, 0},
	} {
		_, err := counter.DecodeDigest(b)
		require.ErrorContains(t, err, "counter: digest: malformed encoding")
		require.ErrorContains(t, err, want)
	}
	_, err := counter.Codec{}.DecodeRecord([]byte{7})
	require.ErrorContains(t, err, "counter: record: malformed encoding")
}

// TestExtremeEncodings: the shortest elements of each list, and the highest
// numbers.
func TestExtremeEncodings(t *testing.T) {
	for want, b := range map[string][]byte{
		"digest []":                 {1, 0},
		"digest [0 v1, 1 v1]":       {1, 2, 0, 0, 1, 1, 0, 1},
		"delta of counter []":       {2, 0, 0},
		"delta of counter \"x\" []": {2, 1, 'x', 0},
		"delta of counter [0: 0, version 1; 1: -1, version 1]":                              {2, 0, 2, 0, 0, 2, 0, 1, 0, 2, 1},
		"delta of bounded counter [4294967295: 0, version 1]":                               {3, 0, 1, 255, 255, 255, 255, 15, 0, 2, 0},
		"delta of counter [1: 0, version 1, with those of [0 2 3 3.2]]":                     {2, 0, 1, 1, 0, 3, 0, 4, 0, 0, 0, 2, 0, 0, 3, 0, 0, 3, 2, 0, 0, 0},
		"delta of counter [1: 0, version 1, 1 given to 2, 1 given to 3, 1 given to 4]":      {2, 0, 1, 1, 0, 3, 0, 0, 3, 2, 0, 1, 3, 0, 1, 4, 0, 1, 0},
		"delta of counter [1: 0, version 1, 9223372036854775807 given to 2, retired, to 0]": {2, 0, 1, 1, 0, 3, 0, 0, 1, 2, 0, 255, 255, 255, 255, 255, 255, 255, 255, 127, 1, 0, 0},
		"delta of counter [1: 0, version 1, with those of [2.1-18446744073709551615]]":      {2, 0, 1, 1, 0, 3, 0, 1, 2, 1, 254, 255, 255, 255, 255, 255, 255, 255, 255, 1, 0, 0},
	} {
		m, err := counter.Codec{}.DecodeMessage(b)
		require.NoError(t, err, want)
		require.Equal(t, want, m.String())
		require.Equal(t, b, m.AppendTo(nil))
	}
	_, err := counter.Codec{}.DecodeMessage([]byte{1})
	require.ErrorContains(t, err, "counter: digest: ")
}

// FuzzDecode: any bytes give an error, or a value with exactly that encoding,
// which can be merged or is refused without a panic.
func FuzzDecode(f *testing.F) {
	a := started(1, 0, 5)
	if err := a.Retire(counter.Replica{Node: 2}); err != nil {
		f.Fatal(err)
	}
	heir := started(2, 0, 7)
	if err := heir.Merge(a.Delta()); err != nil {
		f.Fatal(err)
	}
	bounded := counter.New(counter.Replica{Node: 1, Incarnation: 9}, counter.Bounded(), counter.Named("stock"))
	if err := bounded.Add(math.MaxInt64); err != nil {
		f.Fatal(err)
	}
	if err := bounded.Give(counter.Replica{Node: 2}, 3); err != nil {
		f.Fatal(err)
	}
	for _, c := range []*counter.Counter{a, heir, bounded} {
		f.Add(everything(c).AppendTo(nil))
		f.Add(c.Digest().AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if r, err := (counter.Codec{}).DecodeRecord(b); err == nil {
			require.Equal(t, b, r.AppendTo(nil))
			c := counter.Config{Nodes: []machine.NodeID{1}, Bounded: b[0] == 3}
			storage, summary := start(t, 1, c).storage, start(t, 1, c).storage
			if b[1] != 0 {
				require.ErrorIs(t, storage.Add(r), counter.ErrOther, "a counter with a name")
				return
			}
			require.NoError(t, storage.Add(r))
			for _, r := range storage.(machine.Summarized).Records() {
				require.NoError(t, summary.Add(r))
			}
			require.Equal(t, storage.AppendTo(nil), summary.AppendTo(nil))
		}
		m, err := counter.Codec{}.DecodeMessage(b)
		if err != nil {
			return
		}
		require.Equal(t, b, m.AppendTo(nil))
		if d, is := m.(counter.Delta); is {
			for _, c := range []*counter.Counter{started(1, 0, 5), started(2, 0), counter.New(counter.Replica{Node: 3}, counter.Bounded())} {
				before := everything(c).AppendTo(nil)
				if c.Merge(d) != nil {
					require.Equal(t, before, everything(c).AppendTo(nil), "a refused delta changes nothing")
					continue
				}
				after := everything(c).AppendTo(nil)
				require.NoError(t, c.Merge(d), "again")
				require.Equal(t, after, everything(c).AppendTo(nil))
				_, _ = c.Value() // an overflow is no panic
				c.Rights()
			}
		}
	})
}
