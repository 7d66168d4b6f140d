package host

import (
	"encoding/json"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport/transporttest"
)

func TestDestroyedIDsAreStoredAsRanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := simulated(transporttest.New(1), 1, 1)
		h := running(t, config)
		destroy := func(first, count, step uint64) error {
			for i := range count {
				h.doomed = append(h.doomed, first+i*step) // as concurrent calls do
			}
			return h.DestroyGroup(first)
		}
		const base = 1 << 60 // 1 MiB has room for 45,000 such numbers
		require.NoError(t, destroy(base, 50_000, 1))
		require.ErrorContains(t, destroy(base+100_000, 50_000, 2), "expected at most 1048576")
		require.NoError(t, h.DestroyGroup(base+50_001), "the host goes on")
		require.NoError(t, h.Close())

		h = running(t, config)
		for id, want := range map[uint64]bool{base - 1: false, base: true, base + 49_999: true, base + 50_000: false, base + 50_001: true, base + 100_000: false} {
			require.Equal(t, want, h.Destroyed(id), id)
		}
		require.NoError(t, h.Close())
	})
}

func TestTheFormatOfAnIDSet(t *testing.T) {
	for stored, want := range map[string]string{`[9,2,3,1]`: `[1,2,3,9]`, `[5000,"2-4095",1,4096]`: `["1-4096",5000]`} {
		var s idSet
		require.NoError(t, json.Unmarshal([]byte(stored), &s))
		text, err := json.Marshal(s)
		require.NoError(t, err)
		require.Equal(t, want, string(text))
	}
}

func FuzzIDSet(f *testing.F) {
	for _, text := range []string{`[3,1,"2-9"]`, `["0-18446744073709551615",0]`, `[18446744073709551615]`, `["2-1"]`, `[]`} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var s, again idSet
		if json.Unmarshal(text, &s) != nil {
			return
		}
		text, err := json.Marshal(s)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(text, &again))
		require.Equal(t, s, again)
	})
}
