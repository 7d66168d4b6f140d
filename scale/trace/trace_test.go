package trace_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/scale/trace"
)

// read returns the loads by their distance from the first, or the error.
func read(text string, o trace.Options) string {
	trace, err := trace.Read(strings.NewReader(text), o)
	if err != nil {
		return err.Error()
	}
	var all []string
	for _, p := range trace {
		all = append(all, fmt.Sprint(p.At.Sub(trace[0].At), "=", p.Load))
	}
	return strings.Join(all, " ")
}

const usual = "0s=1200.5 1m0s=7"

func TestFormsOfOneTrace(t *testing.T) {
	for _, text := range []string{
		"0,1200.5\n60,7", "60 7\n0   1200.5\n", "0|1.2005e3\r60|7\r60|7\r",
		"\ufeffTime, Load\r\n\r\n0, \"1,200.5\"\r\n# a note\r\n,\r\nTime, Load\r\n60, 7\r\n",
		"\xff\xfe" + strings.Join(strings.Split("0\t1200.5\n60\t7", ""), "\x00") + "\x00",
		"sep=;\nLast im März;\nZeit;Anfragen;\n01.03.2026 12:00;1.200,5;\n01.03.2026 12:01;7;\n",
		"Exported,2026-03-02\n\ntime,load\n0,1200.5\n60,7",
		"time,10.0.0.1\n0,1200.5\n60,7", "time,200\n0,1200.5\n60,7",
		"load,minute\n1 200.5,0\n7,1", "time (ms),x\n0,1200.5\n60000,7",
		",host,timestamp,value\n0,a,1772366400000,1200.5\n1,a,1772366460000,7",
		"2026-03-01T12:00:00.000Z,1200.5\n2026-03-01 13:01:00+01:00,7",
		`[[0, 1200.5], [60, 7]]`, `{"t": 0, "qps": 1200.5}` + "\n" + `{"t": 60, "qps": 7}`,
		`{"status":"success","data":{"result":[{"metric":{"job":"a"},"values":[[1772366400,"1200.5"],[1772366460,"7"]]}]}}`,
		`{"Datapoints":[{"Timestamp":"2026-03-01T12:01:00Z","Sum":7,"Unit":"Count"},{"Timestamp":"2026-03-01T12:00:00Z","Sum":1200.5,"Unit":"Count"}]}`,
		`[{"target":"api","datapoints":[[1200.5,1772366400],[7,1772366460]]}]`, "1200.5,2026-03-01 12:00\n7,2026-03-01 12:01",
		`{"MetricDataResults":[{"Id":"m1","Timestamps":["2026-03-01T12:01:00Z","2026-03-01T12:00:00Z"],"Values":[7,1200.5]}],"Messages":[]}`,
		"\"Time\",\"api\"\n2026-03-01 12:00:00,1.2005K req/s\n2026-03-01 12:01:00,7 req/s",
		"0,1.2005K/s\n60,7/s", "Requests\n0,1200.5\n60,7", "offset,times\n0,1200.5\n60,7", "time,value,values\n0,1200.5,1\n60,7,1",
		"time,load,micros\n0,1200.5,1\n60,7,1", "when,up{host=a1:9100}\n0,1200.5\n60,7", "2026-03-01 12:00:00,1200.5\n2026-03-01T12:01:00Z,7",
		`[[0,1200.5],[60,7,null]]`, "\ufeff[0,1200.5]\n\ufeff[60,7]", `{"time":[0,60],"data":[[0,1200.5],[60,7]]}`,
		`{"times":[0,60],"qps":[1200.5,7]}`, `{"target":"api","datapoints":[[0,1200.5],[60,7]]}`,
	} {
		require.Equal(t, usual, read(text, trace.Options{}), text)
	}
	require.Equal(t, "0s=1 1s=NaN 2s=NaN 3s=4", read("0,1\n1,\n2,N/A\n3,4", trace.Options{}))
	require.Equal(t, "0s=1 1s=5 2s=3", read("1,1772366400\n5,1772366401\n3,1772366402", trace.Options{}))
	require.Equal(t, "0s=1000 24h0m0s=NaN 48h0m0s=5", read("1 Mar 2026,1K\n2 Mar 2026,\n3 Mar 2026,5", trace.Options{}))
	require.Equal(t, "0s=2e+09 1s=2.1e+09", read("time,load\n0,2e9\n1,2.1e9", trace.Options{}))
	require.Equal(t, "0s=2e+09 1s=3e+09", read("0,2e9\n1,3e9", trace.Options{}))
	require.Equal(t, "0s=1 1s=2 2s=1 3s=4", read("time,load,target\n0,1,70\n1,2,80\n2,1,80\n3,4,70", trace.Options{}))
	trace, err := trace.Read(strings.NewReader("1772366400000000000,1\n1772366460000000000,2"), trace.Options{})
	require.NoError(t, err)
	require.Equal(t, time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), trace[0].At)
}

func TestWhatIsAmbiguousNeedsAnOption(t *testing.T) {
	for _, c := range []struct {
		text, message string
		trace.Options
		trace string
	}{
		{"01/02/2026,1\n02/02/2026,2", "--time-format", trace.Options{TimeFormat: "2/1/2006"}, "0s=1 24h0m0s=2"},
		{"46082,1\n46082.5,2", "spreadsheet", trace.Options{TimeFormat: "d"}, "0s=1 12h0m0s=2"},
		{"2026030123,1\n2026030200,2", "--time-format 2006010215", trace.Options{TimeFormat: "2006010215"}, "0s=1 1h0m0s=2"},
		{"0;1\n1.200;7", `time "1.200" may be`, trace.Options{Decimal: ","}, "0s=1 20m0s=7"},
		{"0;1.200\n1;7", "may be 1.2 or 1200", trace.Options{Decimal: ","}, "0s=1200 1s=7"},
		{"0,\"1,200\"\n1,7", "may be 1200 or 1.2", trace.Options{Decimal: "."}, "0s=1200 1s=7"},
		{"time,a,b\n0,1,2\n1,3,4", "--load-column", trace.Options{LoadColumn: "B"}, "0s=2 1s=4"},
		{"1,0\n5,1\n3,2", "column 2 looks more like times", trace.Options{TimeColumn: "2"}, "0s=1 1s=5 2s=3"},
		{"time,load\n1,1772366400\n5,1772366401\n3,1772366402", "column 2 looks more", trace.Options{TimeColumn: "2", LoadColumn: "1"}, "0s=1 1s=5 2s=3"},
		{"1,1772366400\n2,1772366401", "column 2 looks more", trace.Options{TimeColumn: "2"}, "0s=1 1s=2"},
		{"0,1,2\n1,3,4", "--time-column", trace.Options{TimeColumn: "2", LoadColumn: "3"}, "0s=2 2s=4"},
	} {
		require.Contains(t, read(c.text, trace.Options{}), c.message)
		require.Equal(t, c.trace, read(c.text, c.Options))
	}
}

func TestNamesOfZonesAreNotTakenForTheSame(t *testing.T) {
	named := trace.Options{TimeFormat: "2006-01-02 15:04 MST"}
	require.Contains(t, read("2026-03-08 01:59 EST,1\n2026-03-08 03:00 EDT,2", named), "expected the zone EST in all rows")
	require.Equal(t, "0s=1 1m0s=2", read("2026-03-08 01:58 EST,1\n2026-03-08 01:59 EST,2", named))
	require.Equal(t, "0s=1 1m0s=2", read("2026-03-08 01:59 -0500 EST,1\n2026-03-08 03:00 -0400 EDT,2", trace.Options{TimeFormat: "2006-01-02 15:04 -0700 MST"}))
}

func TestLooksCumulative(t *testing.T) {
	for loads, want := range map[string]bool{"5 6 NaN 8 9": true, "1 2 3 4 5 6 7 8 0 1": true, "1 2 3 4 3": false, "1 1 1 1": false, "1 2": false} {
		text := ""
		for i, load := range strings.Fields(loads) {
			text += fmt.Sprintln(i, load)
		}
		trace, err := trace.Read(strings.NewReader(text), trace.Options{})
		require.NoError(t, err)
		require.Equal(t, want, trace.LooksCumulative(), loads)
	}
}

func TestErrors(t *testing.T) {
	for text, message := range map[string]string{
		"": "at least two rows", "time,load\n0,1": "at least two rows", "1\n2\n3": "at least two rows", "PK\x03\x04\x00": "not text",
		"0,1\n1,-2": `line 2: load "-2"`, "0,1\n1,Inf": `line 2: load "Inf"`, "0,1 MB\n1,2 GB": `line 2: load "2 GB"`,
		"0,1\n1,2\nTotal,3": `line 3: time "Total"`, "0,1\n1e300,2": "line 2: time", "0,1\n0,2": "line 2: another load for the time of line 1",
		"time,load\noops,oops\n1,2\n2,3": `line 2: time "oops"`, "time,load\n0,1,5\n1,2,5": "line 2: 3 columns", "0,1\n1,\"2": "line 2",
		"[[0,1],\n[1,2],\n]": "line 3: expected JSON", "[[0,1],2]": "entry 2", "[1,2]": "no series", `{"a":[[0,1],[1,2]],"b":[[0,1],[1,2]]}`: "2 series",
		"pod,time,value\n1,0,1\n1,10,1\n2,5,2": `"pod" has 2 series`, "x,time,value\na,0,1\nb,1,5\na,2,1\nb,3,5": `"a": expected the load of the whole service`,
		"0,500m\n1,700m": `load "500m"`, "0,5Ki\n1,7Ki": `load "5Ki"`, `[{"values":[[0,1],[1,2]]},{"values":[[0,9]]}]`: "2 series",
		`[{"Timestamps":[0,1],"Values":[1,2]},{"Timestamps":[0],"Values":[9]}]`: "2 series",
		`[{"t":0,"load":1},{"t":1,"laod":2}]`:                                   "entry 2: expected the fields",
	} {
		require.Contains(t, read(text, trace.Options{}), message, text)
	}
}
