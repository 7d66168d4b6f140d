package catalog

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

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
