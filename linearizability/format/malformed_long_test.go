//go:build extended

package format_test

import (
	"context"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

func TestEndlessLinesFailFast(t *testing.T) {
	const limit = 1 << 20
	for _, c := range []struct {
		format format.Format
		begin  string
		repeat string
	}{
		{format.JepsenEDN, `{:type :invoke, :f "`, "x"},
		{format.JepsenEDN, `{:type :invoke, :value [`, "1 "},
		{format.JepsenEDN, `{:type :invoke, :value `, "["},
		{format.JepsenEDN, `{:type :invoke, :value `, "1"},
		{format.JepsenEDN, `{:type :invoke`, " "},
		{format.JepsenEDN, `{:type :invoke ;`, "x"},
		{format.JepsenEDN, `{:type :invoke :`, "x"},
		{format.JepsenEDN, "#_ \"", "x"},
		{format.KVLog, `{:type :invoke, :key "`, "x"},
		{format.JepsenJSON, `{"type":"`, "x"},
		{format.JepsenJSON, `{"value":[1`, ",1"},
		{format.JepsenJSON, `{"value":`, "["},
		{format.JepsenJSON, `{"value":`, `{"a":`},
		{format.JepsenJSON, `{"value":`, "1"},
		{format.JepsenJSON, `{"value":1`, " "},
		{format.JepsenLog, "0\t:invoke\t:read\t", "x"},
		{format.ViolinLog, "[1] call add(", "x"},
		{format.ViolinLog, "# ", "x"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		r := &endless{begin: c.begin, repeat: c.repeat}
		_, _, err := format.Read(context.Background(), r, "file", format.Options{Format: c.format, MaxForm: limit})
		runtime.ReadMemStats(&after)
		var flaw *history.Error
		require.ErrorAs(t, err, &flaw, c.begin)
		require.Equal(t, 1, flaw.Line, c.begin)
		require.Regexp(t, "at most [0-9]+ (bytes|deep)", flaw.Msg)
		require.Less(t, r.read, 4*limit, c.begin)
		require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(60*limit), c.begin)
	}
}
